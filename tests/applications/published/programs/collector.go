// An OpenTelemetry Collector with the Kafka receiver and the OTLP exporter for HTTP. The project's
// builder generates a program like this one for a custom distribution.
package main

import (
	"os"

	"github.com/open-telemetry/opentelemetry-collector-contrib/receiver/kafkareceiver"
	"go.opentelemetry.io/collector/component"
	"go.opentelemetry.io/collector/confmap"
	"go.opentelemetry.io/collector/confmap/provider/fileprovider"
	"go.opentelemetry.io/collector/exporter"
	"go.opentelemetry.io/collector/exporter/otlphttpexporter"
	"go.opentelemetry.io/collector/otelcol"
	"go.opentelemetry.io/collector/receiver"
	"go.opentelemetry.io/collector/service/telemetry/otelconftelemetry"
)

func factories() (otelcol.Factories, error) {
	input, output := kafkareceiver.NewFactory(), otlphttpexporter.NewFactory()
	return otelcol.Factories{
		Receivers: map[component.Type]receiver.Factory{input.Type(): input},
		Exporters: map[component.Type]exporter.Factory{output.Type(): output},
		Telemetry: otelconftelemetry.NewFactory(),
	}, nil
}

func main() {
	settings := otelcol.CollectorSettings{
		BuildInfo: component.NewDefaultBuildInfo(),
		Factories: factories,
	}
	resolver := &settings.ConfigProviderSettings.ResolverSettings
	resolver.ProviderFactories = []confmap.ProviderFactory{fileprovider.NewFactory()}
	resolver.DefaultScheme = "file"

	if otelcol.NewCommand(settings).Execute() != nil {
		os.Exit(1)
	}
}
