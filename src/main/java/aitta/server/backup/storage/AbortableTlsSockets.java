package aitta.server.backup.storage;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;

/**
 * Creates TLS sockets that another thread can close while a write is blocked, which is how {@link
 * WriteTimeoutClient} aborts an upload. By default, closing a TLS socket waits for the write, and a
 * store that has stopped reading blocks that write forever. {@code SO_LINGER} limits the wait.
 */
final class AbortableTlsSockets extends SSLSocketFactory {
  private static final String TRUST_STORE = "javax.net.ssl.trustStore";

  private final SSLSocketFactory sockets;

  AbortableTlsSockets(SSLSocketFactory sockets) {
    this.sockets = sockets;
  }

  /** Returns a factory that trusts the JVM's trust store. */
  static SSLSocketFactory trustingSystemAuthorities() throws GeneralSecurityException {
    // The launcher disables the trust store to speed up the start of a node. The SDK also needs it
    // for the connections that it opens to obtain credentials.
    System.getProperties().remove(TRUST_STORE, "NONE");
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, null, null);
    return new AbortableTlsSockets(context.getSocketFactory());
  }

  private static Socket abortable(Socket socket) throws IOException {
    socket.setSoLinger(true, 0);
    return socket;
  }

  @Override
  public Socket createSocket(Socket plain, String host, int port, boolean autoClose)
      throws IOException {
    return abortable(sockets.createSocket(plain, host, port, autoClose));
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    return abortable(sockets.createSocket(host, port));
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort)
      throws IOException {
    return abortable(sockets.createSocket(host, port, local, localPort));
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    return abortable(sockets.createSocket(host, port));
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
      throws IOException {
    return abortable(sockets.createSocket(host, port, local, localPort));
  }

  @Override
  public String[] getDefaultCipherSuites() {
    return sockets.getDefaultCipherSuites();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return sockets.getSupportedCipherSuites();
  }
}
