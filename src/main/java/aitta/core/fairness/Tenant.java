package aitta.core.fairness;

/**
 * The party among which a node shares its resources (guarantee 17): the name of a token, or the
 * address of a client if there are no tokens.
 */
public record Tenant(String name) implements Party {
  /** All clients that have sent no valid token although they need one. No token has this name. */
  public static final Tenant UNAUTHENTICATED = new Tenant("(unauthenticated)");

  /** The work that a node does for itself or for its peers. No token has this name. */
  public static final Tenant SYSTEM = new Tenant("(system)");

  @Override
  public String toString() {
    return name;
  }
}
