/**
 * The only code that uses Pekko's internal API. Check it first when you upgrade Pekko.
 *
 * <p>Each class does one thing that a guarantee or the API contract needs and that Pekko's public
 * API cannot do, and names the test that fails if an upgrade breaks it. No internal type appears in
 * a signature. {@code PekkoPublicApiTest} rejects any use of internals outside this package.
 *
 * <p>The package has no counterpart in the Dynamo paper.
 */
package aitta.server.support.internals;
