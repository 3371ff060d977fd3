package aitta.server.http.object;

import aitta.api.BatchAnswer;
import aitta.api.FieldPage;
import aitta.api.ProblemType;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.PartOrder;
import aitta.core.quorum.PartPage;
import aitta.core.version.ClientContext;
import aitta.core.version.ClientView;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Numbers;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.http.message.AnswerBuilder;
import aitta.server.http.message.Cursor;
import aitta.server.http.message.HttpDates;
import aitta.server.http.message.Problems;
import aitta.server.http.message.SiblingsJson;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** Shapes the answers about an object's fields. */
final class FieldAnswers {
  private FieldAnswers() {}

  /** Answers a read of an object that has fields; 404 if the last of them is gone by now. */
  static HttpResponse ofObject(
      Outcome.PartsRead read, ObjectAnswers answers, ReadConditions conditions) {
    long now = answers.bucket().expiryMillis(answers.clock().getAsLong());
    if (!read.page().hasLive(now)) {
      return answers.toTouchOfNothing(read, Siblings.EMPTY);
    }
    HttpResponse answer =
        switch (conditions.judgeFields()) {
          case SEND -> page(read, null, answers.bucket().latest(), now);
          case NOT_MODIFIED -> AnswerBuilder.empty(304);
          case FAILED ->
              Problems.answer(
                  ProblemType.PRECONDITION_FAILED, "the key has fields, and so no ETag");
        };
    return answer.addHeaders(context(read, answers, now));
  }

  /** Answers a get of a batch that found an object with fields. */
  static BatchAnswer.Result toOperation(Outcome.PartsRead read, ObjectAnswers answers) {
    long now = answers.bucket().expiryMillis(answers.clock().getAsLong());
    return read.page().hasLive(now)
        ? BatchAnswer.Result.of(
            show(read.page(), kindOf(read.page(), now), answers.bucket().latest(), now).document(),
            token(read, answers, now))
        : BatchAnswer.Result.of(404, null, null);
  }

  private static List<HttpHeader> context(
      Outcome.PartsRead read, ObjectAnswers answers, long nowMillis) {
    String token = token(read, answers, nowMillis);
    return token == null ? List.of() : List.of(RawHeader.create("Aitta-Context", token));
  }

  /**
   * Context of the object that covers the fields of this page, and no others: a write with it
   * replaces just these.
   *
   * @return null if it would be longer than a request may bring
   */
  private static String token(Outcome.PartsRead read, ObjectAnswers answers, long nowMillis) {
    PartKind shown = kindOf(read.page(), nowMillis);
    List<Dot> dots = new ArrayList<>();
    long timestamp = 0;
    for (PartPage.Part part : read.page().parts()) {
      if (part.key().kind() == shown) {
        part.siblings().versions().stream()
            .map(Version::dot)
            .filter(dot -> dot.writer() != Dot.CONDITIONAL) // these count by their time alone
            .forEach(dots::add);
        timestamp = Math.max(timestamp, part.siblings().highestTimestamp());
      }
    }
    ClientContext seen = new ClientContext(Context.ofDots(dots), timestamp);
    return answers.tokenIfAccepted(read.object().join(seen));
  }

  /**
   * Answers 200 with the live fields of a page.
   *
   * @param kind of the fields; null for that of the newest one, as two kinds may have begun at once
   * @param latest whether the bucket's conflict policy is {@code latest}
   */
  static HttpResponse page(Outcome.PartsRead read, PartKind kind, boolean latest, long nowMillis) {
    List<HttpHeader> headers =
        AnswerBuilder.headersWith("Aitta-Quorum", read.answered() + "/" + read.n());
    PartKind shown = kind == null ? kindOf(read.page(), nowMillis) : kind;
    headers.add(RawHeader.create("Aitta-Kind", shown.label()));
    Shown page = show(read.page(), shown, latest, nowMillis);
    if (page.expiresAtMillis() != 0) {
      headers.add(RawHeader.create("Aitta-Expires", HttpDates.header(page.expiresAtMillis())));
    }
    return AnswerBuilder.json(200, headers, page.document());
  }

  /** A page as a client gets it, and when its object ends; 0 for never. */
  private record Shown(FieldPage document, long expiresAtMillis) {}

  private static Shown show(PartPage page, PartKind kind, boolean latest, long nowMillis) {
    List<FieldPage.Field> fields = new ArrayList<>();
    long expires = 0;
    for (PartPage.Part part : page.parts()) {
      ClientView view = ClientView.of(part.siblings(), latest, nowMillis);
      if (part.key().kind() == kind && view != ClientView.Nothing.INSTANCE) {
        fields.add(field(part.key(), view, nowMillis));
        expires = expiryOf(view);
      }
    }
    FieldPage document =
        new FieldPage(
            kind.label(),
            fields,
            expires == 0 ? null : HttpDates.json(expires),
            page.hasMore()
                ? Cursor.encode(
                    new String(PartOrder.next(page.last()), StandardCharsets.ISO_8859_1))
                : null);
    return new Shown(document, expires);
  }

  /** Expiry of a live field, which is that of its object; a tombstone among siblings has none. */
  private static long expiryOf(ClientView field) {
    return field instanceof ClientView.Several several
        ? several.versions().stream().mapToLong(Version::expiresAtMillis).reduce(0, Math::max)
        : ((ClientView.One) field).version().expiresAtMillis();
  }

  private static PartKind kindOf(PartPage page, long nowMillis) {
    PartKind kind = PartKind.MAP;
    long newest = -1;
    for (PartPage.Part part : page.parts()) {
      long timestamp = part.siblings().hasLive(nowMillis) ? part.siblings().highestTimestamp() : 0;
      if (timestamp > newest) {
        newest = timestamp;
        kind = part.key().kind();
      }
    }
    return kind;
  }

  private static FieldPage.Field field(Key key, ClientView view, long nowMillis) {
    String name = PartText.name(key);
    if (view instanceof ClientView.Several several) {
      return new FieldPage.Field(
          name,
          null,
          several.etag(),
          null,
          null,
          null,
          SiblingsJson.of(several, nowMillis).siblings());
    }
    Version version = ((ClientView.One) view).version();
    boolean isNumber =
        key.kind() == PartKind.RANKING
            || version.contentType().equals(Numbers.TYPE) && Numbers.parse(version.value()) != null;
    if (isNumber || key.kind() == PartKind.SET) {
      String number = isNumber ? new String(version.value(), StandardCharsets.US_ASCII) : null;
      return new FieldPage.Field(name, number, version.etag(), null, null, null, null);
    }
    return new FieldPage.Field(
        name,
        null,
        version.etag(),
        PartText.type(key, version.contentType()),
        version.contentEncoding().isEmpty() ? null : version.contentEncoding(),
        PartText.shown(key, version.value()),
        null);
  }
}
