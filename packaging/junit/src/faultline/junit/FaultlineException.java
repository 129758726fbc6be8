package faultline.junit;

/** Faultline gave no verdict, or a command failed. JUnit reports an error, and not a failure. */
public final class FaultlineException extends RuntimeException {
  private static final long serialVersionUID = 1;

  FaultlineException(String message) { super(message); }

  FaultlineException(String message, Throwable cause) { super(message + ": " + cause, cause); }
}
