#!/bin/sh
# Starts Aitta from the file aitta.jar next to this script. JAVA_HOME selects the JVM, and JAVA_OPTS adds JVM options.
set -f # An option such as -Xlog:gc* is not a file name pattern.
self=$(readlink -f "$0")
base=${self%/*}/aitta
if [ ! -f "$base.jar" ]; then
  echo "aitta: cannot find $base.jar; keep the jar next to this script, or call the script through a symbolic link" >&2
  exit 1
fi
# The class archive from the build or from `aitta class-archive` works only with the JVM that created it, so prefer that
# JVM.
maker=$(readlink "$base.jvm")
java=${JAVA_HOME:+$JAVA_HOME/bin/java}
[ -n "$java" ] || if [ -x "$maker" ]; then java=$maker; else java=java; fi

# An older JVM would report only the version number of a class file.
program=$(readlink -f "$(command -v "$java")")
if grep -Eqs '^JAVA_VERSION="(1[0-9]?|2[0-4])[."-]' "${program%/bin/java}/release"; then
  echo "aitta: $program is too old; install Java 25 or newer, and set JAVA_HOME to its directory" >&2
  exit 1
fi

subcommand=$1

# Keep only the character encoding of the user's locale. The JVM passes the locale to native code, where a decimal comma makes
# RocksDB read 0.25 as 0, and translated errors hide a full disk or a missing file. `watch` runs the user's own commands.
if [ "$subcommand" != watch ]; then
  export LC_CTYPE="${LC_ALL:-${LC_CTYPE:-${LANG:-C}}}"
  unset LANG LC_ALL LC_ADDRESS LC_COLLATE LC_IDENTIFICATION LC_MEASUREMENT LC_MESSAGES LC_MONETARY LC_NAME LC_NUMERIC \
    LC_PAPER LC_TELEPHONE LC_TIME
  # In the C locale, or in one that is not installed, the JVM could not open a file whose path has other letters than ASCII.
  [ "$(locale charmap 2>/dev/null)" != ANSI_X3.4-1968 ] || LC_CTYPE=C.UTF-8
fi

# Each step below puts its arguments in front of the others. If an option is repeated, the JVM uses the last one.
case $subcommand in
  # Client subcommands do not need the manifest, and -jar would read the jar's directory of 35,000 entries twice.
  get | put | delete | add | touch | list | status) set -- -cp "$base.jar" aitta.Main "$@" ;;
  *) set -- -jar "$base.jar" "$@" ;;
esac

case $JAVA_OPTS in
  # Quotes and backslashes protect spaces. Unlike a shell, xargs removes them without expanding or running anything.
  *[\'\"\\]*)
    if ! lines=$(printf '%s\n' "$JAVA_OPTS" | xargs printf '%s\n'); then
      echo "aitta: cannot split JAVA_OPTS into options; check that each quote is closed" >&2
      exit 2
    fi
    IFS='
'
    set -- $lines "$@"
    unset IFS
    ;;
  *) set -- $JAVA_OPTS "$@" ;;
esac

# An incompatible class archive is harmless, so its warnings are disabled. Relocation is disabled too, because it would
# cost half of the time that the archive saves.
if [ "$java" -ef "$maker" ]; then
  set -- -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0 "$@"
  if [ "$subcommand" = node ] && [ "$base.aot" -nt "$base.jar" ]; then
    set -- -XX:AOTCache="$base.aot" '-Xlog:aot*=off' "$@"
  elif [ "$base.jsa" -nt "$base.jar" ]; then
    set -- -XX:SharedArchiveFile="$base.jsa" '-Xlog:cds*=off' "$@"
  fi
fi

case $subcommand in
  node)
    options="@jvm.options@"
    # Terminals can inherit JOURNAL_STREAM, so check that it names the standard output; see systemd.exec(5).
    if [ -n "$JOURNAL_STREAM" ] && [ "$JOURNAL_STREAM" = "$(stat -Lc %d:%i /proc/$$/fd/1)" ]; then
      options="$options -Daitta.log.journald=true"
    fi
    # By default, glibc creates up to eight malloc arenas per core, and each arena keeps the memory that was freed in it.
    export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}"
    ;;
  load | import | export | restore) options= ;;
  # Short commands exit before the optimizing JIT compiler would pay off.
  *)
    options="-XX:TieredStopAtLevel=1 -XX:-UsePerfData"
    case "$JAVA_OPTS $JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS" in
      *-XX:+Use*GC*) ;; # The JVM refuses to start with two collectors.
      *) options="$options -XX:+UseSerialGC" ;;
    esac
    ;;
esac
exec "$java" $options "$@"
