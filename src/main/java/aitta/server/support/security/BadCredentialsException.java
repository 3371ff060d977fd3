package aitta.server.support.security;

/**
 * Thrown when a credentials file is invalid. The message names the file and never contains a
 * secret.
 */
public final class BadCredentialsException extends Exception {

  BadCredentialsException(String message) {
    super(message);
  }
}
