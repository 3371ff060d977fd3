package aitta.core.version;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import java.util.ArrayList;
import java.util.List;

/**
 * What is sent with siblings about the other rows of their object. A field carries its object's
 * deletes and expiry, so a replica that gets the field first can still tell whether it has ended.
 * Never stored with them.
 *
 * @param object of a field: siblings of its object, their values left out
 * @param fields of an object that is judged or replaced as a whole: context of its fields
 * @param newest of such an object: its newest live field
 */
public record Related(Siblings object, Context fields, Newest newest) {
  public static final Related NOTHING = new Related(null, Context.EMPTY, Newest.NONE);

  /**
   * @param object siblings of the object of a field
   */
  static Related to(Siblings object) {
    return object.isEmpty()
        ? NOTHING
        : new Related(
            new Siblings(
                object.context(),
                object.versions().stream().map(Version::withoutValue).toList(),
                object.newest()),
            Context.EMPTY,
            Newest.NONE);
  }

  /**
   * Sums up the fields of an object.
   *
   * @param newest newest live version of all; null for none
   */
  public static Related toFields(Context fields, Version newest) {
    return new Related(null, fields, newest == null ? Newest.NONE : Newest.of(newest));
  }

  Related join(Related other) {
    if (this == other || other == NOTHING) {
      return this;
    }
    if (this == NOTHING) {
      return other;
    }
    Siblings joined =
        object == null || other.object == null
            ? object == null ? other.object : object
            : object.join(other.object);
    return new Related(joined, fields.join(other.fields), newest.max(other.newest));
  }

  /**
   * Siblings to be joined into the row of the object; empty for none. Values do not come this way,
   * as they have been left out; nor do other versions of their writers, whose context would cover
   * them.
   */
  public Siblings ends() {
    if (object == null) {
      return Siblings.EMPTY;
    }
    List<Version> values = object.versions().stream().filter(one -> !one.deleted()).toList();
    if (values.isEmpty()) {
      return object;
    }
    Context context = Context.EMPTY;
    List<Version> ends = new ArrayList<>();
    for (Version version : object.versions()) {
      Dot dot = version.dot();
      if (!version.latest()
          && values.stream().noneMatch(one -> one.dot().writer() == dot.writer())) {
        context = context.join(Context.upTo(dot.writer(), dot.counter()));
        ends.add(version);
      }
    }
    return new Siblings(context, ends, Newest.NONE);
  }

  int sizeBound() {
    return 64 + fields.encodedSizeBound() + (object == null ? 0 : SiblingsFormat.sizeBound(object));
  }

  void writeTo(Output out) {
    SiblingsFormat.write(object == null ? Siblings.EMPTY : object, out);
    fields.writeTo(out);
    newest.writeTo(out);
    out.endRecord();
  }

  static Related readFrom(Input in) {
    Siblings object = SiblingsFormat.read(in);
    Context fields = Context.readFrom(in);
    Newest newest = Newest.readFrom(in);
    in.endRecord();
    return new Related(object.isEmpty() ? null : object, fields, newest);
  }
}
