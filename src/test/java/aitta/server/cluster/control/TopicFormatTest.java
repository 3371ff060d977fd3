package aitta.server.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Spread;
import aitta.server.backup.Backups;
import aitta.server.backup.full.BackupSteps.Action;
import aitta.server.backup.restore.RestoreIntake;
import aitta.server.cluster.settings.SettingsTable;
import aitta.server.store.activity.ActivityReports;
import aitta.server.store.admin.ConsistencyChange;
import aitta.server.store.admin.MemberAdmin;
import aitta.server.store.admin.ReplicaReports;
import aitta.server.store.admin.StateReports;
import aitta.server.store.quota.UsageExchange;
import aitta.server.store.scrub.Scrubs;
import aitta.server.store.sharding.Deletions;
import aitta.server.strong.routing.StrongExplanation;
import java.lang.reflect.Field;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Pins the name and the documents of each topic, on which nodes of other releases depend. The
 * samples use single quotes for double quotes.
 */
class TopicFormatTest {
  @Test
  void reportsKeepTheirFormats() throws Exception {
    pin(
        topic(ActivityReports.class, "TOP"),
        "top",
        "BYTES",
        "{'requestsPerSecond':1.0,'bytesPerSecond':2.0,'keys':[],'buckets':[],'ranges':[],'clients':[],'missing':[]}");
    pin(topic(ActivityReports.class, "SLOW"), "slow", "", "{'requests':[],'missing':[]}");
    // These two respond with documents of the HTTP API.
    pin(topic(ActivityReports.class, "METRICS"), "metrics", "60");
    pin(topic(Scrubs.class, "TOPIC"), "scrub", "true");
    pin(UsageExchange.TOPIC, "quota-usage", "{}", "{'quotas':['prefix=a'],'parts':{'3':[7]}}");
    pin(
        topic(StrongExplanation.class, "TOPIC"),
        "held-object",
        "{'range':3,'bucket':'b','name':'aw=='}",
        "{'siblings':'AA==','isWhole':true}");
    assertThat(pin(Deletions.TOPIC, "deletion", "n1.ff", "{}", "{'report':null,'current':true}"))
        .startsWith(Optional.empty());
  }

  @Test
  void requestsAboutNodesKeepTheirFormats() throws Exception {
    pin(topic(DiskWatch.class, "PROBE"), "probe-disk", "{}", "true", "false");
    String phase = "{'node':'n1','phase':'SERVING'}";
    pin(topic(PhaseExchange.class, "TOPIC"), "phase", phase, phase);
    pin(
        StateReports.TOPIC,
        "states",
        "{'node':'n1','states':[{'name':'leaving','seconds':3,'detail':'is leaving'}]}",
        "{}");
    pin(MemberAdmin.CANCEL_TOPIC, "cancel-leave", "7", "true", "false");
    pin(topic(ReplicaReports.class, "TOPIC"), "replicas", "");
    pin(topic(ReplicaReports.class, "TOPIC"), "replicas", "n1");
    pin(
        topic(ReplicaReports.class, "RESERVE_TOPIC"),
        "reserve-stop",
        "",
        "{'node':'n1','ok':true,'obstacles':[],'missing':[{'node':'n2','reason':'unreachable'}]}");
    pin(topic(ReplicaReports.class, "CANCEL_TOPIC"), "cancel-stop", "", "{}");
  }

  @Test
  void consistencyChangesKeepTheirFormats() throws Exception {
    String withoutReceivers =
        "b\n" + Base64.getEncoder().encodeToString(SettingsTable.EMPTY.toBytes());
    for (String request : List.of(withoutReceivers, withoutReceivers + "\nn1 n2")) {
      assertThat(
              pin(
                  topic(ConsistencyChange.class, "CLOSE"),
                  "mark-of-bucket",
                  request,
                  "'BY_TAG'",
                  "'unconfirmed'"))
          .containsExactly(Optional.of(Spread.BY_TAG), Optional.empty());
      pin(
          topic(ConsistencyChange.class, "SHARE"),
          "entries-of-bucket",
          request,
          "'APART'",
          "'TOGETHER'");
    }
    assertThat(
            pin(
                topic(ConsistencyChange.class, "HINTS"),
                "hints-of-bucket",
                "b",
                "'done'",
                "'hinted'",
                "'unconfirmed'"))
        .hasToString("[NONE, SOME, UNCONFIRMED]");
  }

  @Test
  void backupsKeepTheirFormats() throws Exception {
    String step = "{'name':'monday'}";
    pin(Action.PREPARE.topic(), "backup-prepare", step, "{}", "{'conflict':'busy'}");
    pin(Action.FIRST_CHECKPOINT.topic(), "backup-first", step, "{'failure':'full'}");
    pin(
        Action.SECOND_CHECKPOINT.topic(),
        "backup-second",
        "{'name':'monday','members':['n1'],'missing':[]}",
        "{}");
    pin(Action.STILL_RUNNING.topic(), "backup-goes-on", step, "{}");
    pin(Action.ABORT.topic(), "backup-abort", step, "{}");
    pin(Action.REPORT.topic(), "backup-report", step, "{'members':['n1']}");
    Class<?> catalog = Class.forName(Backups.class.getPackageName() + ".BackupCatalog");
    pin(topic(catalog, "TOPIC"), "backup-list", "{}", "{'shares':[],'failure':null}");
    assertThat(
            pin(
                RestoreIntake.SECRETS,
                "restore-secrets",
                "{'secrets':['AA==']}",
                "{}",
                "disk full"))
        .containsExactly(Optional.empty(), Optional.of("disk full"));
  }

  /** Most topics are private to the class that both sends and handles them. */
  private static Topic<?, ?> topic(Class<?> owner, String name) throws Exception {
    Field field = owner.getDeclaredField(name);
    field.setAccessible(true);
    return (Topic<?, ?>) field.get(null);
  }

  /** Checks that each document is written as it was read, and returns the decoded responses. */
  private static List<Object> pin(
      Topic<?, ?> topic, String name, String request, String... responses) {
    assertThat(topic.name()).isEqualTo(name);
    roundTrip(topic.request(), request);
    return Stream.of(responses).map(sample -> roundTrip(topic.response(), sample)).toList();
  }

  private static <T> Object roundTrip(Topic.Codec<T> codec, String sample) {
    String document = sample.replace('\'', '"');
    T value = codec.decoder().apply(document);
    assertThat(codec.encoder().apply(value)).isEqualTo(document);
    return value;
  }
}
