/**
 * The basic value types that all other packages use: node ids, keys, tokens on the hash ring, and
 * key ranges.
 *
 * <p>These values are immutable. Byte arrays that are passed in or returned are shared rather than
 * copied, and must not be modified.
 *
 * <p>As in Dynamo (DeCandia et al., SOSP 2007), sections 4.1 and 6.2, keys are hashed to 128 bits
 * with MD5, and the ring is divided into Q fixed, equal-sized ranges (strategy 3).
 */
@NullMarked
package aitta.core.model;

import org.jspecify.annotations.NullMarked;
