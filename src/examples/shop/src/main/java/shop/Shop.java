package shop;

import aitta.client.AittaClient;
import aitta.client.KeyOperations;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.session.config.annotation.web.http.EnableSpringHttpSession;

/**
 * Keeps {@link Carts} and {@link Sessions} in Aitta. Install the client, put {@code aitta} on the
 * PATH for the tests, start {@code aitta cluster}, and run these commands in the directory of this
 * example:
 *
 * <pre>
 * mvn package
 * java -jar target/shop.jar
 * curl -X PUT http://127.0.0.1:9000/carts/anna/articles/rye
 * curl -c cookies -d user=anna http://127.0.0.1:9000/session
 * curl -b cookies http://127.0.0.1:9000/session
 * </pre>
 */
@SpringBootApplication
@EnableSpringHttpSession
@EnableConfigurationProperties(Shop.Settings.class)
public class Shop {
  @ConfigurationProperties("shop")
  record Settings(
      List<String> nodes,
      boolean followRing,
      Duration deadline,
      Duration connectTimeout,
      AittaSessionRepository.Settings sessions) {}

  public static void main(String[] args) {
    SpringApplication.run(Shop.class, args);
  }

  /** Spring closes the client when the service shuts down. */
  @Bean
  AittaClient aitta(Settings settings, MeterRegistry registry) {
    var builder = AittaClient.builder();
    settings.nodes().forEach(builder::node);
    return builder
        .followRing(settings.followRing())
        .deadline(settings.deadline())
        .connectTimeout(settings.connectTimeout())
        .listener(new Metrics(registry))
        .build();
  }

  /** Supplies a view for the current request. A unit test can supply a substitute instead. */
  @Bean
  Supplier<KeyOperations> keys(AittaClient client) {
    return () -> Tracing.traced(client);
  }

  /** Add the classes of your own attributes to the types. Jackson must be able to map them. */
  @Bean
  AittaSessionRepository sessionRepository(
      AittaClient client, Supplier<KeyOperations> keys, Settings settings) {
    Set<Class<?>> types = Set.of(String.class, Boolean.class, Integer.class, Long.class);
    return new AittaSessionRepository(
        client.buckets(), keys, settings.sessions(), types, Clock.systemUTC());
  }
}
