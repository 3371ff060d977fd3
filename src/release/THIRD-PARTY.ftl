<#--
  The template of THIRD-PARTY.txt. The list of Java libraries is generated from the dependencies. The rest covers what
  Maven cannot see, so check it when you add a dependency or upgrade RocksDB or zstd-jni.
-->
Third-party software in Aitta
=============================

The file lib/aitta.jar includes the software below. The directory licenses/ has the licence and notice files that these
libraries ship, and LICENSE has the text of the Apache License 2.0. This file reproduces the remaining notices.


Java libraries
--------------

<#list dependencyMap as entry>
<#assign library = entry.getKey()/>
${library.groupId}:${library.artifactId}:${library.version}
    ${entry.getValue()?join("; ")}
</#list>

Aitta uses RocksDB under the Apache License 2.0. It uses Logback unmodified under the Eclipse Public License 2.0
(https://www.eclipse.org/legal/epl-v20.html); Logback's source code is available from Maven Central.

The client jar also includes httpclient5, httpcore5 and httpcore5-h2, relocated to the package aitta.shaded.hc. The library
httpclient5 contains the unmodified Public Suffix List, under the Mozilla Public License 2.0 (https://mozilla.org/MPL/2.0/).

Logback    EPL-2.0         Copyright (c) QOS.ch
LuaJ       MIT             Copyright (c) 2009-2015 Luaj.org. All rights reserved.
zstd-jni   BSD-2-Clause    Copyright (c) 2015-present, Luben Karavelov. All rights reserved.


Code in the documentation
-------------------------

Fuse.js    Apache-2.0      Copyright (c) 2025 Kiro Risk (http://kiro.me)


Code in the native libraries
----------------------------

The native library of RocksDB contains all of the following. The native library of zstd-jni contains Zstandard and xxHash.

bzip2      bzip2-1.0.6     Copyright (c) 1996-2019 Julian R Seward. All rights reserved.
LevelDB    BSD-3-Clause    Copyright (c) 2011 The LevelDB Authors. All rights reserved.
LZ4        BSD-2-Clause    Copyright (c) 2011-2020, Yann Collet. All rights reserved.
Snappy     BSD-3-Clause    Copyright (c) 2011, Google Inc. All rights reserved.
xxHash     BSD-2-Clause    Copyright (c) 2012-2021 Yann Collet. All rights reserved.
zlib       Zlib            Copyright (c) 1995-2026 Jean-loup Gailly and Mark Adler
Zstandard  BSD-3-Clause    Copyright (c) Meta Platforms, Inc. and affiliates. All rights reserved.

The licences of bzip2 and zlib require no further notice in a binary distribution.


BSD-2-Clause and BSD-3-Clause
-----------------------------

The third condition applies only to software under BSD-3-Clause.

Redistribution and use in source and binary forms, with or without modification, are permitted provided that the
following conditions are met:

1. Redistributions of source code must retain the above copyright notice, this list of conditions and the following
   disclaimer.

2. Redistributions in binary form must reproduce the above copyright notice, this list of conditions and the following
   disclaimer in the documentation and/or other materials provided with the distribution.

3. Neither the name of the copyright holder nor the names of its contributors may be used to endorse or promote products
   derived from this software without specific prior written permission.

THIS SOFTWARE IS PROVIDED BY THE COPYRIGHT HOLDERS AND CONTRIBUTORS "AS IS" AND ANY EXPRESS OR IMPLIED WARRANTIES,
INCLUDING, BUT NOT LIMITED TO, THE IMPLIED WARRANTIES OF MERCHANTABILITY AND FITNESS FOR A PARTICULAR PURPOSE ARE
DISCLAIMED. IN NO EVENT SHALL THE COPYRIGHT HOLDER OR CONTRIBUTORS BE LIABLE FOR ANY DIRECT, INDIRECT, INCIDENTAL,
SPECIAL, EXEMPLARY, OR CONSEQUENTIAL DAMAGES (INCLUDING, BUT NOT LIMITED TO, PROCUREMENT OF SUBSTITUTE GOODS OR
SERVICES; LOSS OF USE, DATA, OR PROFITS; OR BUSINESS INTERRUPTION) HOWEVER CAUSED AND ON ANY THEORY OF LIABILITY,
WHETHER IN CONTRACT, STRICT LIABILITY, OR TORT (INCLUDING NEGLIGENCE OR OTHERWISE) ARISING IN ANY WAY OUT OF THE USE OF
THIS SOFTWARE, EVEN IF ADVISED OF THE POSSIBILITY OF SUCH DAMAGE.


MIT
---

Permission is hereby granted, free of charge, to any person obtaining a copy of this software and associated
documentation files (the "Software"), to deal in the Software without restriction, including without limitation the
rights to use, copy, modify, merge, publish, distribute, sublicense, and/or sell copies of the Software, and to permit
persons to whom the Software is furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in all copies or substantial portions of the
Software.

THE SOFTWARE IS PROVIDED "AS IS", WITHOUT WARRANTY OF ANY KIND, EXPRESS OR IMPLIED, INCLUDING BUT NOT LIMITED TO THE
WARRANTIES OF MERCHANTABILITY, FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE AUTHORS OR
COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR
OTHERWISE, ARISING FROM, OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN THE SOFTWARE.
