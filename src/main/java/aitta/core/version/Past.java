package aitta.core.version;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * What the store remembers of the versions that it replaces by itself in the row of an object, when
 * it writes an expiry down or sets a time to live. {@link Lives} needs it to judge what comes from
 * an owner that has missed those versions.
 *
 * @param writtenAt timestamp of the last write of the object; 0 for none. If that was a delete, it
 *     is still in the row
 * @param touches the last ones that have shortened a life
 * @param expiries of an expiry that is written down: the last ones that have come. Of a time to
 *     live: the one that it takes the place of, if any
 */
record Past(long writtenAt, List<Touch> touches, List<Expiry> expiries) {
  static final Past NONE = new Past(0, List.of(), List.of());

  /** Length of each list at most; the oldest entries go. Every field is sent with them. */
  static final int KEPT = 4;

  /**
   * @param sinceMillis beginning of its life, or of the lives that this has gone on with
   * @param askedAt hybrid time of the request
   * @param millis the expiry, ms since 1970
   */
  record Expiry(long sinceMillis, long askedAt, long millis) {
    /** Of a life that begins with the request. */
    Expiry(long askedAt, long millis) {
      this(HybridTime.millis(askedAt), askedAt, millis);
    }

    private void writeTo(Output out) {
      out.putVarint(askedAt).putVarint(millis).putVarint(Math.max(0, millis - sinceMillis));
    }

    private static Expiry readFrom(Input in) {
      long askedAt = in.getVarint();
      long millis = in.getVarint();
      return new Expiry(millis - in.getVarint(), askedAt, millis);
    }
  }

  /**
   * @param at its timestamp
   * @param withdrawn the later expiry that it has replaced
   */
  record Touch(long at, Expiry withdrawn) {}

  /** Makes a past of the newest entries. */
  static Past of(long writtenAt, List<Touch> touches, List<Expiry> expiries) {
    return new Past(writtenAt, newest(touches, Touch::at), newest(expiries, Expiry::millis));
  }

  private static <T> List<T> newest(List<T> all, ToLongFunction<T> time) {
    Comparator<T> newestFirst = Comparator.comparingLong(time).reversed();
    return all.stream().distinct().sorted(newestFirst).limit(KEPT).toList();
  }

  void writeTo(Output out) {
    out.putVarint(writtenAt).putVarint(touches.size());
    touches.forEach(touch -> touch.withdrawn().writeTo(out.putVarint(touch.at())));
    out.putVarint(expiries.size());
    expiries.forEach(expiry -> expiry.writeTo(out));
  }

  static Past readFrom(Input in) {
    long writtenAt = in.getVarint();
    List<Touch> touches = new ArrayList<>();
    for (int left = in.getCount(4); left > 0; left--) {
      touches.add(new Touch(in.getVarint(), Expiry.readFrom(in)));
    }
    List<Expiry> expiries = new ArrayList<>();
    for (int left = in.getCount(3); left > 0; left--) {
      expiries.add(Expiry.readFrom(in));
    }
    return new Past(writtenAt, touches, expiries);
  }
}
