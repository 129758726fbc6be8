// Calls the jar without Maven, for the tests that need a JVM of their own.
package faultline.junit;

class Probe {
  public static void main(String[] arguments) throws Exception {
    var faultline = new Faultline("pr\u00fcfung");
    if (arguments[0].equals("class-path")) {
      System.out.print(ClassPath.of(Probe.class));
    } else if (arguments[0].equals("abandon-cluster")) {
      abandon(faultline.cluster(1));
    } else if (arguments[0].equals("settings")) {
      var application = faultline.app(Probe.class, "an argument").guarantee("exactly-once");
      application.env("PASSWORD", "a secret").jvmOptions("-Dmode=a b").assertHeld();
    } else {
      faultline.app(Probe.class).options(arguments).assertHeld();
    }
  }

  // Kills the JVM's process group while the cluster's lock is held, as during `up` or `restart`.
  private static void abandon(Cluster cluster) throws Exception {
    System.out.println(cluster.bootstrapServers());
    String script = "kill -9 -" + ProcessHandle.current().pid() + "; sleep 2";
    String lock = cluster.directory() + "/lock";
    new ProcessBuilder("setsid", "flock", lock, "sh", "-c", script).start().waitFor();
  }
}
