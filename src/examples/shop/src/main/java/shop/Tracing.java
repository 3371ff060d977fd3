package shop;

import aitta.client.AittaClient;
import aitta.client.KeyOperations;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.TextMapGetter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.stereotype.Component;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Passes the trace of each incoming request on to Aitta. A service that is already instrumented
 * with OpenTelemetry needs only {@link #traced}.
 */
@Component
@Order(Ordered.HIGHEST_PRECEDENCE) // The trace also covers the filter that saves sessions.
class Tracing extends OncePerRequestFilter {
  /** Returns a view whose calls carry the trace context of the current thread. */
  static KeyOperations traced(AittaClient client) {
    Map<String, String> headers = new HashMap<>();
    W3CTraceContextPropagator.getInstance().inject(Context.current(), headers, Map::put);
    return client.withHeaders(headers);
  }

  @Override
  protected void doFilterInternal(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    Context caller =
        W3CTraceContextPropagator.getInstance().extract(Context.root(), request, new Headers());
    try (Scope ignored = caller.makeCurrent()) {
      chain.doFilter(request, response);
    }
  }

  private static final class Headers implements TextMapGetter<HttpServletRequest> {
    @Override
    public Iterable<String> keys(HttpServletRequest request) {
      return Collections.list(request.getHeaderNames());
    }

    @Override
    public String get(HttpServletRequest request, String name) {
      return request.getHeader(name);
    }
  }
}
