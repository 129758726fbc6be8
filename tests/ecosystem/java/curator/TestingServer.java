// Takes the place of Curator's own class, which would start Apache ZooKeeper in this process. It
// relays a port to the servers of the property `servers`. A new one empties the tree, and stop()
// breaks all connections, as a server that is down would.
package org.apache.curator.test;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;

public class TestingServer implements Closeable {
  private static final List<String> SERVERS = List.of(System.getProperty("servers").split(","));

  private final Set<Closeable> open = ConcurrentHashMap.newKeySet();
  private int port;
  private int turn;

  public TestingServer() throws Exception { this(0, true); }
  public TestingServer(boolean start) throws Exception { this(0, start); }
  public TestingServer(int port) throws Exception { this(port, true); }
  public TestingServer(int port, File unused) throws Exception { this(port, true); }

  public TestingServer(int port, boolean start) throws Exception {
    this.port = port > 0 ? port : InstanceSpec.getRandomPort();
    try (var client = CuratorFrameworkFactory.builder()
             .connectString(String.join(",", SERVERS))
             .ensembleTracker(false)
             .retryPolicy(new RetryForever(20))
             .authorization("digest", System.getProperty("super").getBytes())
             .build()) {
      client.start();
      client.setACL().withACL(ZooDefs.Ids.OPEN_ACL_UNSAFE).forPath("/");
      // A client that can read the addresses of the servers would bypass the relay when it
      // reconnects.
      client.setACL().withACL(ZooDefs.Ids.CREATOR_ALL_ACL).forPath(ZooDefs.CONFIG_NODE);
      for (String name : client.getChildren().forPath("/")) {
        if (!name.equals("zookeeper")) deleteTree(client, "/" + name);
      }
    }
    if (start) start();
  }

  public int getPort() { return port; }
  public File getTempDirectory() { return null; }
  public String getConnectString() { return "127.0.0.1:" + port; }

  public void start() throws IOException {
    var listener = new ServerSocket();
    listener.setReuseAddress(true);
    listener.bind(new InetSocketAddress("127.0.0.1", port));
    open.add(listener);
    inBackground(() -> { while (true) relay(listener.accept()); }, listener);
  }

  public void stop() throws IOException {
    for (Closeable each : open) each.close();
    open.clear();
  }

  public void restart() throws Exception {
    stop();
    Thread.sleep(100);  // the thread that accepted has to let go of the port
    start();
  }

  @Override
  public void close() throws IOException { stop(); }

  // Deletes in batches, because one test leaves more than 65,000 znodes.
  private static void deleteTree(CuratorFramework client, String path) throws Exception {
    while (client.checkExists().forPath(path) != null) {
      try {
        ZKUtil.deleteRecursive(client.getZookeeperClient().getZooKeeper(), path, 1000);
      } catch (
          KeeperException.ConnectionLossException | KeeperException.NoNodeException interrupted) {
        // A server was killed, or a session has ended. The next round deletes the rest.
      }
    }
  }

  private static boolean isServing(String host, int port) throws IOException {
    try (var probe = new Socket(host, port)) {
      probe.getOutputStream().write("srvr".getBytes());
      return new String(probe.getInputStream().readAllBytes()).contains("Mode: ");
    }
  }

  // Waits for a server that serves, as a load balancer would. Most of Curator's tests retry a
  // request only once.
  private void relay(Socket client) throws IOException {
    for (int attempt = 0; attempt < 1000; attempt++, LockSupport.parkNanos(10_000_000)) {
      String[] address = SERVERS.get(turn++ % SERVERS.size()).split(":");
      try {
        if (!isServing(address[0], Integer.parseInt(address[1]))) continue;
        var server = new Socket(address[0], Integer.parseInt(address[1]));
        for (Socket[] ends : new Socket[][] {{client, server}, {server, client}}) {
          open.add(ends[0]);
          ends[0].setTcpNoDelay(true);
          inBackground(
              () -> ends[0].getInputStream().transferTo(ends[1].getOutputStream()), ends[1]);
        }
        return;
      } catch (IOException isDown) {
        // The next server.
      }
    }
    client.close();
  }

  private interface Work { void run() throws IOException; }

  private static void inBackground(Work work, Closeable afterwards) {
    var thread = new Thread(() -> {
      try (afterwards) {
        work.run();
      } catch (IOException ended) {
        // Either end has closed.
      }
    });
    thread.setDaemon(true);
    thread.start();
  }
}
