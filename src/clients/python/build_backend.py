"""Builds the package (PEP 517) without a download and without writing into this folder.

With it, pip installs the package from a read-only release archive on a machine that is offline.
"""

import hashlib
import io
import sys
import tarfile
import zipfile
from base64 import urlsafe_b64encode
from pathlib import Path

if sys.version_info >= (3, 11):
    import tomllib
else:
    import tomli as tomllib

PROJECT = tomllib.loads(Path("pyproject.toml").read_text("utf-8"))["project"]
NAME = f"{PROJECT['name']}-{PROJECT['version']}"
METADATA = "\n".join([
    "Metadata-Version: 2.4",
    f"Name: {PROJECT['name']}",
    f"Version: {PROJECT['version']}",
    f"Summary: {PROJECT['description']}",
    f"License-Expression: {PROJECT['license']}",
    "License-File: LICENSE",
    f"Requires-Python: {PROJECT['requires-python']}",
    *(f"Requires-Dist: {dependency}" for dependency in PROJECT["dependencies"]),
    *(f"Classifier: {classifier}" for classifier in PROJECT["classifiers"]),
    "Description-Content-Type: text/markdown",
    "",
    Path(PROJECT["readme"]).read_text("utf-8"),
]).encode()


def _read(*patterns):
    return {path.as_posix(): path.read_bytes() for pattern in patterns for path in sorted(Path().glob(pattern))}


def build_wheel(wheel_directory, config_settings=None, metadata_directory=None):
    info, name = f"{NAME}.dist-info", f"{NAME}-py3-none-any.whl"
    files = _read("aitta/*.py", "aitta/py.typed") | {
        f"{info}/licenses/LICENSE": Path("LICENSE").read_bytes(),
        f"{info}/METADATA": METADATA,
        f"{info}/WHEEL": b"Wheel-Version: 1.0\nGenerator: aitta\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
    }
    record = ""
    with zipfile.ZipFile(Path(wheel_directory, name), "w", zipfile.ZIP_DEFLATED) as wheel:
        for path, data in files.items():
            wheel.writestr(path, data)
            digest = urlsafe_b64encode(hashlib.sha256(data).digest()).decode().rstrip("=")
            record += f"{path},sha256={digest},{len(data)}\n"
        wheel.writestr(f"{info}/RECORD", f"{record}{info}/RECORD,,\n")
    return name


def build_sdist(sdist_directory, config_settings=None):
    files = _read("aitta/*.py", "aitta/py.typed", "build_backend.py", "pyproject.toml", "README.md", "LICENSE")
    with tarfile.open(Path(sdist_directory, f"{NAME}.tar.gz"), "w:gz") as archive:
        for path, data in (files | {"PKG-INFO": METADATA}).items():
            entry = tarfile.TarInfo(f"{NAME}/{path}")
            entry.size = len(data)
            archive.addfile(entry, io.BytesIO(data))
    return f"{NAME}.tar.gz"
