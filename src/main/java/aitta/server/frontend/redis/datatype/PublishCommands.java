package aitta.server.frontend.redis.datatype;

import aitta.core.strong.row.Notice;
import aitta.server.frontend.redis.channel.PubSubTopic;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.command.KeySpec;
import aitta.server.frontend.redis.protocol.Reply;

/**
 * PUBLISH and SPUBLISH inside transactions and scripts. The messages are delivered only after the
 * transaction or script has committed.
 */
final class PublishCommands {
  private PublishCommands() {}

  static void addTo(DataCommandTable table) {
    table.write("PUBLISH", 3, KeySpec.NONE, call -> publish(call, false));
    table.write("SPUBLISH", 3, call -> publish(call, true));
  }

  /** Queues the message and replies 0, because no subscriber has received it yet. */
  private static Reply publish(CommandCall call, boolean isSharded) {
    PubSubTopic.checkPublishable(call.bytes(1));
    call.objects()
        .addNotice(new Notice.Published(call.bucket(), isSharded, call.bytes(1), call.bytes(2)));
    return Reply.of(0);
  }
}
