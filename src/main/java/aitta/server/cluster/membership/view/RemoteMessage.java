package aitta.server.cluster.membership.view;

/**
 * Message between the membership actors of two nodes, serialized by {@link
 * aitta.server.cluster.membership.MembershipSerializer}.
 */
public interface RemoteMessage {}
