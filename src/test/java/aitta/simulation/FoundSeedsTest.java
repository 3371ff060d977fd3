package aitta.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Repeats runs that once found a bug, with its description. If the plan of a seed has changed
 * since, only the flaw with a similar name shows that the simulation would still find the bug.
 */
class FoundSeedsTest extends SimulationTestBase {
  @ParameterizedTest
  @CsvSource({
    "9088000028, the context of an object named the markers of its fields and grew too long",
    "9090000342, the context of an object grew too long as its owners were often restarted",
    "9090001537, the context of an object with fields had 44 entries",
    "9089001914, a delete was expected to replace a field that one owner had lost and the other was out of reach",
    "3500000098, a refused condition on a field that was never written left a hint that was only counted",
    "8000000155, a job was refused for a full disk when it was asked for again and its first question came late",
    "4582008614, a range without a log could not begin one after one owner had left and another was lost",
    "7082009869, a comparison from before a crash made an owner count as compared after it",
    "7081001613, after one dead node each living one passed for dead as its questions were held",
    "4581003089, the last of two owners went on alone before it had what only the other had",
    "1581006339, a save was expected though the clock had been set back to before it was due",
    "4581002198, owners that had all forgotten a decision could not vote again as their logs knew it",
    "6081010752, a follower that got two messages in the wrong order never applied the last entry",
    "4071097174, a conditional write failed as the questions of a leader that had stood still seemed late",
    "4081004622, too many siblings were not merged as the read for that needed an owner that waited for it",
    "1080001469, simulated owners changed twice before their log had begun, which real ones do not",
    "4580002769, a reader was blamed for a delete whose only disk was lost",
    "4070000707, a new object ended with a value that the delete of the last one had missed",
    "4070039101, a conditional field was lost to an expiry that a delete had called off",
    "4070077633, an addition that one owner had refused was called invalid by the next",
    "4070007880, a conditional write that failed gave a value another dot while it was deleted",
    "4070009695, clocks were expected to order a number and a value that no owner knew",
    "4070041831, clocks were expected to order a delete and a time to live that no owner knew",
    "4070019176, a node was expected to show a version in the moment in which it started",
    "4070029529, a reader was blamed for a write with w=one whose only disk was lost",
    "3042003928, a total was replaced while the delete of its object was on its way",
    "4060023322, an addition was not expected to take a total into the next object",
    "4060049413, a reader was expected to know of an expiry that was not written down yet",
    "4050060370, a value showed again when the fields that had hidden it expired",
    "4060002754, fields ended with one of two values and the other showed again",
    "2051000725, a leader gave up a conditional write that only seemed late",
    "4060051129, a leader was expected before a node had noticed that the others were back",
    "2042006069, a reader was blamed for a delete that only a removed node had",
    "1542005880, a restore was expected to have a collected tombstone",
    "4050024967, a conditional field was older by its leader's clock than the delete before it",
    "4050003649, a reader was not told when a field ends whose time to live a delete had missed",
    "5042005594, a new owner copied strong objects from a former one that was deleting them",
    "4050005104, a conditional write was expected to replace what its node kept as a hint",
    "4050000634, a row stayed for ever as it ended one of two versions of a field",
    "4042003144, fields came back as an end that was prolonged elsewhere passed for a delete",
    "4042002310, a new object ended by a time to live that the delete of the last one had missed",
    "2041000125, an owner on a new disk waited for a node that had left a cluster without logs",
    "7020001160, a job was taken for a client that another leader had told that there was none",
    "7020000795, a job was taken for a client whose first question came after its last one",
    "4510001677, a delete was expected to replace a value that was still a hint",
    "4010001024, the one owner that was left of two waited for the vote of the other",
    "6010000630, a reader asked each owner once while the lead went to the first of them",
    "2000777003, a cluster counted as at rest though an operator was about to remove a member by force",
    "5000360016, an object ended between two reads at rest, for which its reader was blamed",
    "2000330003, a reader followed an owner that had compared its data only with an empty disk",
    "7000330061, a job was taken for a client whose question came late and that had an answer",
    "3000310003, a look at the cluster at rest began a comparison, for which the next one blamed"
        + " it",
    "7000001004, all who waited for a job waited for nodes that had left the cluster",
    "4000000429, a value that began at once with fields showed again when these had expired",
    "212, a reader was told of a write that was lost with the only disk that had it",
    "4000001545, an owner that had missed the delete of an object ended the next one at the time of"
        + " the first",
    "7000000009, a job was taken for a client that had been told that there was none",
    "5000061718, an addition was done twice where an earlier refusal of the same owner came again",
    "5000050205, the log of a restarted owner ended for ever where it was in a newer epoch than the"
        + " node knew",
    "5000050175, an owner that copied strong objects waited for ever for an answer that was lost",
    "2100273655, an isolated node deleted an object without a field that a quorum knew",
    "4000005691, an addition brought back what had been deleted with its object meanwhile",
    "3000061982, a node that was no owner any more wrote over what came after a write that it was"
        + " forwarded",
    "2000067265, a delete where the newest version wins was done without the context of owners that"
        + " knew more",
    "2000000629, a delete where the newest version wins left fields that its owner had missed",
    "1004005770, an owner stopped with all its clocks did not list what it had missed",
    "1000001546, a strict overwrite by a node that had been paused did not supersede the"
        + " acknowledged version",
    "100000015, a strict overwrite by a fallback node did not supersede the acknowledged version",
    "100243802, an owner counted as caught up without having that on disk and two waited for each"
        + " other",
    "100000099, a write delayed by a link was applied again on top of later ones",
    "80362861, a strict overwrite read its context from a new owner",
    "80648657, a replica on a new disk was trusted while only a leaving node had what a quorum had"
        + " acknowledged",
    "80406849, a replica on a new disk was trusted while another leaving node had what a quorum had"
        + " acknowledged",
    "80814567, a forced reconfiguration left out an owner whose join the asked node did not know",
    "60369436, a former owner's replica was dropped while both owners were down and one of them had"
        + " not caught up",
    "60477264, a leaving node handed a hint to the only owner that had its version already",
    "30650614, two owners crashed before one had the other's new incarnation on disk",
    "30325289, an owner kept by a forced reconfiguration was trusted though a former owner had"
        + " more",
    "21085065, one of two owners crashed before the new one had caught up and each waited for the"
        + " other",
    "21540037, two owners waited for each other while the node that had left was still running",
    "20014205, a former owner's replica was dropped while the new owner lacked a write that all"
        + " three had acknowledged",
    "7132494, a restored disk was trusted at its second start for the writes since the first",
    "5302566, a strict write to a latest bucket was acknowledged by a replica that was catching up"
        + " and an older one won",
    "955375, a leaving node stopped while the only remaining one had crashed and lost the newest"
        + " replica set",
    "6424888, a leaving node stopped while only a removed node knew of its forced reconfiguration",
    "6145609, a node removed by mistake decided two replica sets before it learned of the forced"
        + " reconfiguration",
    "4136600, a restored owner sent a deleted and collected value with a new version",
    "4076576, a restored owner sent a deleted and collected value with a version that replaced"
        + " nothing",
    "4063235, a node that had left still had a hint when its process ended",
    "5063164, a strict overwrite did not wait for an owner that was recovering its replica",
    "3032951, a fallback node's write to a latest bucket was acknowledged though its owners had a"
        + " later one",
    "3028381, a question about a hint stayed open after another one had its answer",
    "3063782, a former owner's replica was dropped before another owner had all of it on disk",
    "4059203, an exchange with a former owner ended after the owners had changed",
    "406, a conditional write did not go to the leader that another owner named, as this node could"
        + " not reach it yet",
    "2000000115, the log of a range began after a node had left without whose vote nobody could"
        + " lead it",
    "6000000586, a conditional write was dropped as late since its node's clock had stood still",
    "9000000188, a copy began anew while its last part was written and the log could never be read"
        + " again",
    "9000000372, a log that had replaced its table was told of an event that had waited for room in"
        + " the old one",
    "1530001216, a tombstone stayed as saves of the simulated backup failed until the end of the run",
    "4086000928, an addition that was refused after it was prepared left its time to live",
    "2088001742, a follower's word that its copy was done was lost and it never got an entry",
    "8089001820, a log that had failed and started again took all other nodes for gone",
    "9100002901, a node that joined again counted as having forgotten what it promised epochs ago",
    "3601003299, a conditional field outlived a delete at an owner that lacked it and whose clock was behind",
    "3102004610, a conditional write that only seemed late failed as it waited for its turn",
    "3603002095, a time to live was taken for one from before a delete that its owner had missed",
    "1105001114, a conditional write was told to go on during a pause and then asked for again",
    "9105001963, a repaired field came without the delete of its object and ended by an old time to live",
    "8105003485, a log never learned that a former owner was back and so never had its entries again",
    "9606004446, a former owner led for good since all owners had full disks when it offered the lead",
    "3750007549, an end that was written down in error replaced an earlier one whose fields came back",
    "3858002174, a conditional write of a value spared expired fields whose end turned out to be none",
    "9609010121, a delete that needed a later timestamp forgot that no quorum had told it of fields",
    "9609001072, a delete was expected to replace a value that one owner alone had",
    "9609005724, a delete was expected to replace a value whose coordinator had crashed with it",
    "1609008815, a log that was in the journal alone slept through two changes of owners",
    "3250000385, an owner that had just started set a number back and noted none of its totals",
    "3250000796, a value in a latest bucket left the fields that its owner had missed",
    "3250001535, a delete replaced a newer version of a latest bucket, and both were lost",
    "3250001050, a value that had noted totals ended with its object, and they counted again",
    "3250005843, a reader was not told of a field that lost by its time to a deleted one",
    "3250021041, an owner told a context from memory without the totals that its value had noted",
    "4250000010, a counter that was added to in the moment of its end never ended",
    "4250000025, a counter had ended, but one of its totals kept it from being collected",
    "3250000082, a replica failed when it collected a member of a ranking that was added to",
    "3250050900, a sum got another entity tag when the tombstone of its object was collected",
    "3610045561, a field from a slow clock was ended by an expiry that a delete had cut short",
    "9610048143, so was an addition, whose owner had missed the delete",
    "3860072381, a delete in the millisecond of a time to live did not cut it short",
    "9610048257, an owner that had lost its disk counted for the quorum that refused a field",
    "4360071673, a delete dropped a value by its time, and what that had replaced counted again",
    "8110045487, a new table whose first event was replayed stayed in memory, and a crash lost it",
    "8110057944, a range was expected to take writes again though its only copy was damaged",
    "9110053445, a client was expected to get its write into a log whose only copy was damaged",
    "4360053412, a sum was said to expire with its newest part, and an older one lived on",
    "4360041664, a part of a sum expired, and a reader was expected to know without a change",
    "1610044147, a delivered hint went unnoticed since a restart reset the count of another node",
    "9610046286, the lead moved so that a reader who asked the owners in turn never met it",
    "4361003524, a number was expected to outlive an addition that had missed a short-lived value",
    "3361005210, an addition that a delete had only hidden was taken for expired, and deleted",
    "4750000151, an expiry that was written down late became the sibling of a later value",
    "4750000205, an expiry that was written down late was newer than a later value, and hid it",
    "4750000003, an addition was refused for a text that only one owner still had",
    "4750000771, an addition was refused for a field that a value had replaced",
    "4750000016, a delete with a context replaced an expiry unread, and the fields were back",
    "4750004276, the end of a life that a touch had shortened ended the next object",
    "4750001256, the end of a life that a touch had shortened ended the next number",
    "4750002939, an owner that had missed a prolongation began a field's number at 0",
    "4750005829, the context of a page named a renewed total, which outlived the delete",
    "4750004561, a number beside the time to live of fields ended only if somebody wrote that down",
    "4750005517, a number that fields had hidden showed again after their expiry",
    "4750113473, an owner that had missed a value ended the additions to it with an earlier one",
    "3500203469, a conditional field was expected to outlive a cut-off delete with a later time",
    "3866000040, a late addition kept relying on a time to live that a delete had ended",
    "4616000098, a value with a later expiry showed again once the fields that hid it had ended",
    "4866000465, an addition in the millisecond of a delete kept the life of the number before",
    "4867000517, fields ended with the life of a deleted number that a late addition carried",
    "4867000650, a failed condition renewed a version that a quorum had, past a reader's delete",
    "9619001260, a field was expected to be replaced by owners that could not know of it",
    "4869001965, an addition whose clock was behind a missed delete ended with the number before",
    "4869002393, an owner that had missed a value was expected to know its end",
    "4370001429, a reader was expected to know a key that had expired at the owner that it asked",
    "10167, two writes to a latest bucket had the same timestamp and the later one lost by its dot",
    "1300, a restored disk had a hint for a value deleted and collected since",
    "245, a reply to a question from before a crash acknowledged a write from after it",
  })
  void findsNothingAnyMore(long seed, String what) {
    Simulation.Result result = Simulation.run(world, Plan.of(seed), Flaw.NONE);
    assertThat(result.wrong()).as("%s: %s", what, result.describe()).isEmpty();
  }
}
