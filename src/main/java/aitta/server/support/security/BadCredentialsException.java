package aitta.server.support.security;

/** An invalid file of credentials. The message names the file and shows no secret. */
public final class BadCredentialsException extends Exception {

  BadCredentialsException(String message) {
    super(message);
  }
}
