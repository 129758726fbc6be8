//! This StreamConsumer prints its records. Statistics events gather in its queue while a commit is
//! slow.
//! After an error it exits with 0, and is restarted.

use rdkafka::consumer::{CommitMode, Consumer, StreamConsumer};
use rdkafka::error::{KafkaError, KafkaResult, RDKafkaErrorCode};
use rdkafka::{ClientConfig, Message};

async fn consume() -> KafkaResult<()> {
    let consumer: StreamConsumer = ClientConfig::new()
        .set("bootstrap.servers", std::env::var("KAFKA_BOOTSTRAP_SERVERS").unwrap())
        .set("group.id", "published")
        .set("auto.offset.reset", "earliest")
        .set("enable.auto.commit", "false")
        .set("session.timeout.ms", "10000")
        .set("statistics.interval.ms", "1000")
        .create()?;
    consumer.subscribe(&["in"])?;
    loop {
        let message = match consumer.recv().await {
            // The client reconnects by itself.
            Err(KafkaError::MessageConsumption(RDKafkaErrorCode::BrokerTransportFailure)) => {
                continue
            }
            result => result?,
        };
        println!("{}", String::from_utf8_lossy(message.payload().unwrap_or_default()));
        consumer.commit_message(&message, CommitMode::Sync).unwrap_or_else(|error| leave(error));
    }
}

fn leave(error: KafkaError) -> ! {
    eprintln!("{error}");
    std::process::exit(0)
}

#[tokio::main(flavor = "current_thread")]
async fn main() {
    consume().await.unwrap_or_else(|error| leave(error))
}
