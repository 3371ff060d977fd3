package aitta.cluster;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes {@link SharedCluster} give a test method nodes that each run from the packaged jar in a JVM
 * of their own. Use it for tests of a node's heap, file descriptors or CPU time.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface InSeparateProcesses {}
