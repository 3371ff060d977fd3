package shop;

import aitta.api.BucketProperty;
import aitta.client.Buckets;
import aitta.client.KeyOperations;
import aitta.client.ReadResult;
import aitta.client.Value;
import aitta.client.WriteOptions;
import aitta.core.model.Key;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import shop.SessionState.Versioned;

/**
 * Keeps the sessions of Spring Session in an eventual or a strong bucket, by the scheme on the page
 * "Examples" of Aitta's documentation.
 *
 * <p>A logout is a marker under a key of its own. No refresh writes that key, so none can undo the
 * logout. A slow request may write the session again, but no later request accepts it.
 *
 * <p>Attributes are stored as JSON. As with other session stores, an attribute that is changed in
 * place must be set again.
 */
class AittaSessionRepository implements SessionRepository<AittaSessionRepository.AittaSession> {
  /**
   * @param idleTimeout how long a session survives without a request, unless it sets its own limit
   * @param lifetime how long a session lasts at most, counted from its creation
   */
  record Settings(String bucket, Duration idleTimeout, Duration lifetime) {}

  private static final Pattern ID = Pattern.compile("[0-9a-f-]{36}");

  private final Supplier<KeyOperations> keys;
  private final Settings settings;
  private final Map<String, Class<?>> types;
  private final Clock clock;

  /**
   * @param types the classes that attributes may have. Stored data can instantiate no others.
   * @throws IllegalStateException if the bucket drops concurrent writes
   */
  AittaSessionRepository(
      Buckets buckets,
      Supplier<KeyOperations> keys,
      Settings settings,
      Set<Class<?>> types,
      Clock clock) {
    if ("latest".equals(buckets.properties(settings.bucket()).get(BucketProperty.CONFLICTS))) {
      throw new IllegalStateException(
          "the bucket "
              + settings.bucket()
              + " has conflicts=latest, so parallel requests would lose each other's attributes;"
              + " set conflicts=siblings");
    }
    this.keys = keys;
    this.settings = settings;
    this.types = types.stream().collect(Collectors.toMap(Class::getName, type -> type));
    this.clock = clock;
  }

  @Override
  public AittaSession createSession() {
    Instant now = clock.instant();
    var state = new SessionState(now, now, Versioned.ABSENT, Map.of());
    var session = new AittaSession(UUID.randomUUID().toString(), state);
    session.setMaxInactiveInterval(settings.idleTimeout());
    return session;
  }

  /** Throws if either read fails, because a marker that cannot be read might exist. */
  @Override
  public AittaSession findById(String id) {
    if (!ID.matcher(id).matches()) {
      return null;
    }
    // values() omits deleted siblings. That is right here, because they may only have expired.
    AittaSession session =
        keys.get().get(sessionKey(id)).values().stream()
            .map(value -> value.asJson(SessionState.class))
            .reduce(SessionState::merge)
            .map(state -> new AittaSession(id, state))
            .orElse(null);
    if (session == null || session.isExpired()) {
      return null;
    }
    return keys.get().get(logoutKey(id)) instanceof ReadResult.Missing ? session : null;
  }

  /**
   * Merges the session with what parallel requests have saved, and renews its time to live. Spring
   * calls this method up to twice per request.
   */
  @Override
  public void save(AittaSession session) {
    while (!session.state.equals(session.saved)) {
      SessionState mine = session.state;
      SessionState merged =
          keys.get()
              .updateJson(
                  sessionKey(session.id),
                  SessionState.class,
                  siblings -> siblings.stream().reduce(mine, SessionState::merge),
                  WriteOptions.DEFAULT.ttl(session.timeToLive()))
              .orElseThrow();
      // If a parallel request has changed the idle timeout, the time to live needs another write.
      if (merged.idleTimeout().equals(mine.idleTimeout())) {
        session.saved = mine;
      } else {
        session.state = merged;
      }
    }
  }

  /** The marker outlives the session, unless two clocks differ by a whole lifetime. */
  @Override
  public void deleteById(String id) {
    Duration ttl = settings.lifetime().multipliedBy(2);
    keys.get().put(logoutKey(id), Value.text(""), WriteOptions.DEFAULT.ttl(ttl));
    keys.get().delete(sessionKey(id));
  }

  private Key sessionKey(String id) {
    return Key.of(settings.bucket(), "session:" + id);
  }

  private Key logoutKey(String id) {
    return Key.of(settings.bucket(), "logout:" + id);
  }

  /** One request's copy of a session. It is not thread-safe. */
  final class AittaSession implements Session {
    private String id;
    private SessionState state;

    /** What this copy last wrote under its current id, or null. */
    private SessionState saved;

    private AittaSession(String id, SessionState state) {
      this.id = id;
      this.state = state;
    }

    @Override
    public String getId() {
      return id;
    }

    /** Ends the old id at once, because Spring saves nothing if the request then logs out. */
    @Override
    public String changeSessionId() {
      deleteById(id);
      id = UUID.randomUUID().toString();
      saved = null;
      return id;
    }

    @Override
    @SuppressWarnings("unchecked")
    public <T> T getAttribute(String name) {
      Versioned value = state.attribute(name);
      return value.json() == null ? null : (T) read(value);
    }

    @Override
    public Set<String> getAttributeNames() {
      return state.attributes().keySet().stream()
          .filter(name -> state.attribute(name).json() != null)
          .collect(Collectors.toSet());
    }

    @Override
    public void setAttribute(String name, Object value) {
      if (value == null) {
        removeAttribute(name);
      } else {
        String type = allowed(value.getClass().getName()).getName();
        String json = Value.ofJson(value).asText();
        state = state.withAttribute(name, state.attribute(name).changedTo(type, json));
      }
    }

    @Override
    public void removeAttribute(String name) {
      if (state.attributes().containsKey(name)) {
        state = state.withAttribute(name, state.attribute(name).changedTo(null, null));
      }
    }

    @Override
    public Instant getCreationTime() {
      return state.created();
    }

    @Override
    public Instant getLastAccessedTime() {
      return state.accessed();
    }

    @Override
    public void setLastAccessedTime(Instant time) {
      state = new SessionState(state.created(), time, state.idleTimeout(), state.attributes());
    }

    @Override
    public Duration getMaxInactiveInterval() {
      return Value.text(state.idleTimeout().json()).asJson(Duration.class);
    }

    /** With an interval of zero or less, only the lifetime ends the session. */
    @Override
    public void setMaxInactiveInterval(Duration interval) {
      Versioned timeout =
          state.idleTimeout().changedTo(Duration.class.getName(), Value.ofJson(interval).asText());
      state = new SessionState(state.created(), state.accessed(), timeout, state.attributes());
    }

    /** Checks only the lifetime. Aitta enforces the idle timeout, as the key's time to live. */
    @Override
    public boolean isExpired() {
      return restOfLifetime().compareTo(Duration.ZERO) <= 0;
    }

    private Duration restOfLifetime() {
      return Duration.between(clock.instant(), state.created().plus(settings.lifetime()));
    }

    private Duration timeToLive() {
      long rest = restOfLifetime().toSeconds() + 1;
      Duration idle = getMaxInactiveInterval();
      long seconds = idle.compareTo(Duration.ZERO) > 0 ? Math.min(idle.toSeconds(), rest) : rest;
      return Duration.ofSeconds(Math.max(1, seconds));
    }

    private Object read(Versioned value) {
      return Value.text(value.json()).asJson(allowed(value.type()));
    }

    private Class<?> allowed(String name) {
      Class<?> type = types.get(name);
      if (type == null) {
        throw new IllegalArgumentException(
            "a session cannot hold a " + name + "; add this class to the types of the repository");
      }
      return type;
    }
  }
}
