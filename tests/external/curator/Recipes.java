import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingServer;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.WatcherType;
import org.apache.zookeeper.ZooKeeper;

/**
 * Runs recipes of Curator, and prints what they observe. The argument is the address of a server; without one
 * the program starts Apache ZooKeeper.
 */
public class Recipes {
  public static void main(String[] args) throws Exception {
    String address = args.length > 0 ? args[0] : startApacheZooKeeper();
    elect(address);
    lock(address);
    cache(address);
    removeWatches(address);
    System.exit(0);
  }

  static String startApacheZooKeeper() throws Exception {
    System.setProperty("znode.container.checkIntervalMs", "500");
    Map<String, Object> settings = Map.of("clientPortAddress", "127.0.0.1");
    var spec = new InstanceSpec(null, -1, -1, -1, true, -1, 500, -1, settings, "127.0.0.1");
    return new TestingServer(spec, true).getConnectString();
  }

  static CuratorFramework connect(String address) throws Exception {
    var client = CuratorFrameworkFactory.newClient(address, 4_000, 4_000, new RetryOneTime(100));
    client.start();
    client.blockUntilConnected();
    return client;
  }

  /** The first leader loses its session without a word to the server, as a killed broker does. */
  static void elect(String address) throws Exception {
    CuratorFramework first = connect(address);
    CuratorFramework second = connect(address);
    var firstLatch = new LeaderLatch(first, "/cluster/election", "first");
    var secondLatch = new LeaderLatch(second, "/cluster/election", "second");
    firstLatch.start();
    System.out.println("first leads: " + firstLatch.await(30, SECONDS));
    secondLatch.start();
    until(() -> secondLatch.getParticipants().size() == 2);
    System.out.println("second leads: " + secondLatch.hasLeadership());
    System.out.println("ephemerals of second: " + zooKeeperOf(second).getEphemerals("/cluster").size());

    zooKeeperOf(first).getTestable().injectSessionExpiration();
    System.out.println("second takes over: " + secondLatch.await(30, SECONDS));
    System.out.println("leader: " + secondLatch.getLeader().getId());

    firstLatch.close();
    first.close();
    secondLatch.close();
    until(() -> second.checkExists().forPath("/cluster") == null);
    System.out.println("the containers are deleted");
  }

  static void lock(String address) throws Exception {
    var first = new InterProcessMutex(connect(address), "/lock");
    var second = new InterProcessMutex(connect(address), "/lock");
    first.acquire();
    System.out.println("second gets the held lock: " + second.acquire(0, SECONDS));
    first.release();
    System.out.println("second gets the free lock: " + second.acquire(30, SECONDS));
  }

  static void cache(String address) throws Exception {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    CuratorFramework writer = connect(address);
    CuratorCache cache = CuratorCache.build(connect(address), "/topics");
    cache.listenable().addListener(CuratorCacheListener.builder()
        .forAll((type, before, after) -> events.add(type + " " + (after == null ? before : after).getPath()))
        .forInitialized(() -> events.add("initialized"))
        .build());
    Runnable printEvent = () -> System.out.println("cache: " + next(events));

    cache.start();
    printEvent.run();
    writer.create().forPath("/topics");
    printEvent.run();
    writer.create().forPath("/topics/a");
    printEvent.run();
    writer.setData().forPath("/topics/a", new byte[] {1});
    printEvent.run();
    writer.delete().forPath("/topics/a");
    printEvent.run();
    cache.close();
  }

  /** Since ZooKeeper 3.9 one path can have a watch of each kind, and each can be removed alone. */
  static void removeWatches(String address) throws Exception {
    ZooKeeper client = zooKeeperOf(connect(address));
    client.getData("/topics", true, null);
    client.addWatch("/topics", AddWatchMode.PERSISTENT);
    client.addWatch("/topics", AddWatchMode.PERSISTENT_RECURSIVE);
    for (String type : "Children Persistent Persistent Data PersistentRecursive Any".split(" ")) {
      try {
        client.removeAllWatches("/topics", WatcherType.valueOf(type), false);
        System.out.println("remove " + type + ": OK");
      } catch (KeeperException error) {
        System.out.println("remove " + type + ": " + error.code());
      }
    }
  }

  static ZooKeeper zooKeeperOf(CuratorFramework client) throws Exception {
    return client.getZookeeperClient().getZooKeeper();
  }

  static String next(BlockingQueue<String> events) {
    try {
      return events.poll(30, SECONDS);
    } catch (InterruptedException error) {
      throw new IllegalStateException(error);
    }
  }

  /** Polls the condition. The caller of the program limits its time. */
  static void until(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) Thread.sleep(50);
  }
}
