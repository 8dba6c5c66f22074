import java.io.File;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hdfs.MiniDFSCluster;

/**
 * A name node and a data node on loopback, with their files in the given directory. Prints the port of
 * WebHDFS.
 */
public class MiniHdfs {
  public static void main(String[] args) throws Exception {
    Configuration settings = new Configuration();
    settings.set("dfs.datanode.hostname", "127.0.0.1");
    settings.set("dfs.replication", "1");
    MiniDFSCluster cluster = new MiniDFSCluster.Builder(settings, new File(args[0])).numDataNodes(1).build();
    cluster.waitActive();
    System.out.println(cluster.getNameNode().getHttpAddress().getPort());
    System.in.read(); // Ends with its parent.
    System.exit(0);
  }
}
