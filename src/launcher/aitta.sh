#!/bin/sh
# Starts Aitta; the jar itself follows below. JAVA_HOME names the Java to use, JAVA_OPTS has more options for its JVM.
self=$(readlink -f "$0")
base=${self%.jar}
# What `aitta class-archive` makes, or the build, is of use to the Java that made it alone: so that one is preferred.
maker=$(readlink "$base.jvm")
java=${JAVA_HOME:+$JAVA_HOME/bin/java}
[ -n "$java" ] || if [ -x "$maker" ]; then java=$maker; else java=java; fi
main='-jar "$self"'
case $1 in
  # Clients need nothing of the manifest, and with -jar the table of the jar's 35,000 files is read twice.
  get | put | delete | add | touch | list | status) main='-cp "$self" aitta.Main' ;;
esac
case $1 in
  node) options="@jvm.options@" ;;
  load | import | export) options= ;;
  # Over before the better compiler would pay.
  *)
    options="-XX:TieredStopAtLevel=1 -XX:-UsePerfData"
    case "$JAVA_OPTS $JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS" in
      *-XX:+Use*GC*) ;; # a JVM refuses to start with two collectors
      *) options="$options -XX:+UseSerialGC" ;;
    esac
    ;;
esac
# An archive that does not fit is no trouble, and nobody has to hear of it. Moved to another address, as is usual, it would
# cost half of what it saves.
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
exit # whatever JAVA_OPTS has made of the line above: the jar is no script
