package aitta.cluster;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a test class that runs against complete nodes. A failing test prints the logs of the nodes,
 * and every test times out after 30 minutes.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(ShowLogs.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
public @interface AcceptanceTest {}
