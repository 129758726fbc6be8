package faultline.junit;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.jar.JarFile;

/**
 * Finds the class path of the running test. Surefire and some IDEs start the JVM with a temporary
 * jar that has only a manifest. A report must not name that jar, because it is gone after the tests.
 */
final class ClassPath {
  private final Set<String> entries = new LinkedHashSet<>();

  private ClassPath() {}

  static String of(Class<?> main) {
    var found = new ClassPath();
    String ofSurefire = System.getProperty("surefire.test.class.path");
    try {
      found.addAll(System.getProperty("jdk.module.path", ""));
      if (ofSurefire != null) {
        found.addAll(ofSurefire);
      } else {
        found.addAll(System.getProperty("java.class.path"));
        found.addLoader(main.getClassLoader());
      }
    } catch (IOException | URISyntaxException error) {
      throw new FaultlineException("Cannot read the class path of " + main.getName(), error);
    }
    return String.join(File.pathSeparator, found.entries);
  }

  private void addLoader(ClassLoader loader) throws IOException, URISyntaxException {
    if (loader == null)
      return;
    addLoader(loader.getParent());
    if (!(loader instanceof URLClassLoader withUrls))
      return;
    for (URL url : withUrls.getURLs()) {
      if (url.getProtocol().equals("file"))
        add(Path.of(url.toURI()));
    }
  }

  private void addAll(String paths) throws IOException {
    for (String path : paths.split(File.pathSeparator)) {
      if (!path.isEmpty())
        add(Path.of(path));
    }
  }

  private void add(Path path) throws IOException {
    String references = referencesOf(path);
    if (references == null) {
      entries.add(path.toAbsolutePath().toString());
      return;
    }
    for (String reference : references.strip().split(" +"))
      entries.add(path.toUri().resolve(reference).getPath());
  }

  /** Returns the Class-Path of a jar that has only a manifest, and null for any other path. */
  private static String referencesOf(Path path) throws IOException {
    if (!path.toString().endsWith(".jar") || !Files.isRegularFile(path))
      return null;
    try (var jar = new JarFile(path.toFile())) {
      boolean hasContent = jar.stream().anyMatch(
          entry -> !entry.isDirectory() && !entry.getName().equals(JarFile.MANIFEST_NAME));
      if (hasContent || jar.getManifest() == null)
        return null;
      return jar.getManifest().getMainAttributes().getValue("Class-Path");
    }
  }
}
