package faultline.junit;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Supplies parameters of the type {@link Faultline}. The clusters of a test stop after that test,
 * and those of a BeforeAll method stop after the class. The guide is docs/guides/applications/ci.md.
 */
public final class FaultlineExtension
    implements ParameterResolver, AfterEachCallback, AfterAllCallback {
  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == Faultline.class;
  }

  @Override
  public Faultline resolveParameter(ParameterContext parameter, ExtensionContext context) {
    String name = context.getRequiredTestClass().getSimpleName()
        + context.getTestMethod().map(method -> "." + method.getName()).orElse("");
    return store(context).computeIfAbsent(
        context.getUniqueId(), id -> new Faultline(name), Faultline.class);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    finish(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    finish(context);
  }

  private static void finish(ExtensionContext context) {
    Faultline faultline = store(context).remove(context.getUniqueId(), Faultline.class);
    if (faultline == null)
      return;
    faultline.stopClusters();
    if (context.getExecutionException().isEmpty())
      faultline.requireAssertions();
  }

  private static ExtensionContext.Store store(ExtensionContext context) {
    return context.getStore(ExtensionContext.Namespace.create(FaultlineExtension.class));
  }
}
