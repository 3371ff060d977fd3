package aitta.server.support.concurrent;

import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches a value that is computed from an immutable source, until the source is replaced by another
 * instance. This class is thread-safe; racing threads may each compute the value.
 */
public final class Derived<S, T> implements Supplier<T> {
  private record Cached<S, T>(S source, T value) {}

  private final Supplier<S> sources;
  private final Function<S, T> compute;
  private volatile @Nullable Cached<S, T> cached;

  public Derived(Supplier<S> sources, Function<S, T> compute) {
    this.sources = sources;
    this.compute = compute;
  }

  @Override
  public T get() {
    S source = sources.get();
    Cached<S, T> known = cached;
    if (known == null || known.source() != source) {
      known = new Cached<>(source, compute.apply(source));
      cached = known;
    }
    return known.value();
  }
}
