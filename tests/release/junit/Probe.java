// Calls the jar without Maven, for the tests that need a JVM of their own.
package faultline.junit;

class Probe {
  public static void main(String[] arguments) throws Exception {
    var faultline = new Faultline("probe");
    if (arguments[0].equals("class-path")) {
      System.out.print(ClassPath.of(Probe.class));
    } else if (arguments[0].equals("abandon-cluster")) {
      System.out.print(faultline.cluster(1).bootstrapServers());
      System.out.flush();
      Runtime.getRuntime().halt(0);
    } else {
      faultline.app(Probe.class).options(arguments).assertHeld();
    }
  }
}
