package aitta.multijvm;

/** An application written for Redis, driven by one simulated user. */
interface RedisProgram extends AutoCloseable {
  /**
   * Performs one operation. Throws if the Redis client reports an error, in which case the
   * operation may still have taken effect.
   */
  void use(int round) throws Exception;

  /** Checks, at the end of the test, that no acknowledged write is missing. */
  void check() throws Exception;

  @Override
  default void close() {}
}
