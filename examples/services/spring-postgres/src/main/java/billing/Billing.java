package billing;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.support.Acknowledgment;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.backoff.FixedBackOff;

/**
 * Writes an invoice for each order. With --faulty=true it commits the offset inside the database's
 * transaction.
 */
@SpringBootApplication
public class Billing {
  private final JdbcTemplate database;
  private final TransactionTemplate transaction;
  private final boolean isFaulty;

  Billing(JdbcTemplate database, TransactionTemplate transaction,
      @Value("${faulty:false}") boolean isFaulty) {
    this.database = database;
    this.transaction = transaction;
    this.isFaulty = isFaulty;
  }

  @KafkaListener(topics = "orders")
  void onOrder(String order, Acknowledgment offset) {
    transaction.executeWithoutResult(status -> {
      database.update("insert into invoices (order_id) values (?) on conflict do nothing", order);
      if (isFaulty) offset.acknowledge();
    });
    if (!isFaulty) offset.acknowledge();
  }

  /** The default handler would skip a record after ten attempts. */
  @Bean
  static DefaultErrorHandler retryForEver() {
    return new DefaultErrorHandler(new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS));
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Billing.class, arguments);
  }
}
