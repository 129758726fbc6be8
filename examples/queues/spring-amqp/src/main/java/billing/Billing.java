package billing;

import java.nio.charset.StandardCharsets;
import org.springframework.amqp.core.Message;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.core.QueueBuilder;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Writes an invoice for each order. The container acknowledges an order when the listener returns,
 * and requeues it after an exception. With --spring.profiles.active=faulty it uses no acks.
 */
@SpringBootApplication
public class Billing {
  private final JdbcTemplate database;

  Billing(JdbcTemplate database) {
    this.database = database;
  }

  @Bean
  static Queue orders() {
    return QueueBuilder.durable("orders").quorum().build();
  }

  @RabbitListener(queues = "orders")
  void onOrder(Message order) {
    database.update("insert into invoices values (?) on conflict do nothing",
        new String(order.getBody(), StandardCharsets.UTF_8));
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Billing.class, arguments);
  }
}
