package aitta.server.cluster.settings;

/** Thrown on an attempt to remove a quota that does not exist. Nothing is changed. */
public final class NoSuchQuotaException extends RuntimeException {

  NoSuchQuotaException(String scope) {
    super("there is no quota " + scope + "; `aitta quota` lists them");
  }
}
