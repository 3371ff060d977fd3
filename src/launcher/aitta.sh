#!/bin/sh
# Starts Aitta from the jar that is appended to this script. JAVA_HOME selects the JVM, and JAVA_OPTS adds JVM options.
self=$(readlink -f "$0")
base=${self%.jar}
# The class archive from the build or from `aitta class-archive` works only with the JVM that created it, so prefer that
# JVM.
maker=$(readlink "$base.jvm")
java=${JAVA_HOME:+$JAVA_HOME/bin/java}
[ -n "$java" ] || if [ -x "$maker" ]; then java=$maker; else java=java; fi
main='-jar "$self"'
case $1 in
  # Client subcommands do not need the manifest, and -jar would read the jar's directory of 35,000 entries twice.
  get | put | delete | add | touch | list | status) main='-cp "$self" aitta.Main' ;;
esac
case $1 in
  node)
    options="@jvm.options@"
    # By default, glibc creates up to eight malloc arenas per core, and each arena keeps the memory that was freed in it.
    export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}"
    # On a heap below 1000 MiB, G1 costs more CPU time than its shorter pauses are worth. The young generation gets
    # half the heap, because few objects outlive a request.
    case "$JAVA_OPTS $JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS" in
      *-XX:+Use*GC*) ;;
      *-Xmx[0-9][0-9][0-9][mM]*) options="$options -XX:+UseSerialGC -XX:NewRatio=1" ;;
    esac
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
# An incompatible class archive is harmless, so its warnings are disabled. Relocation is disabled too, because it would
# cost half of the time that the archive saves.
quick=
if [ "$java" -ef "$maker" ]; then
  if [ "$1" = node ] && [ "$base.aot" -nt "$self" ]; then
    quick="-XX:AOTCache=\"\$base.aot\" '-Xlog:aot*=off'"
  elif [ "$base.jsa" -nt "$self" ]; then
    quick="-XX:SharedArchiveFile=\"\$base.jsa\" '-Xlog:cds*=off'"
  fi
  quick="$quick -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0"
fi
eval "exec \"\$java\" $options $quick $JAVA_OPTS $main \"\$@\""
exit # Never run the appended jar as shell code, even if JAVA_OPTS broke the line above.
