package aitta.server.cluster.membership.view;

/**
 * A message between the membership actors of two nodes, serialized by {@link
 * aitta.server.cluster.membership.MembershipSerializer}.
 */
public interface RemoteMessage {}
