package aitta.core.fairness;

/** What has its own queue and its own share of the seats in a {@link Scheduler}. */
public sealed interface Party permits Tenant, Party.WithoutData {
  /**
   * A tenant's requests that touch no data, such as health checks. They must not wait behind its
   * other requests.
   */
  record WithoutData(Tenant tenant) implements Party {}
}
