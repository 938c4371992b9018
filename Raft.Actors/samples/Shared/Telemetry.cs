using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

internal static class Telemetry
{
    /// <summary>
    /// Sends traces, metrics and logs to the collector in <c>OTEL_EXPORTER_OTLP_ENDPOINT</c>, if that is set.
    /// </summary>
    public static void AddTelemetry(this WebApplicationBuilder builder)
    {
        if (string.IsNullOrEmpty(builder.Configuration["OTEL_EXPORTER_OTLP_ENDPOINT"]))
            return;
        builder.Services.AddOpenTelemetry()
            .WithMetrics(metrics => metrics.AddMeter("Raft.Actors").AddAspNetCoreInstrumentation())
            .WithTracing(traces => traces.AddSource("Raft.Actors").AddAspNetCoreInstrumentation(
                requests => requests.Filter = http => !http.Request.Path.StartsWithSegments("/health")))
            .UseOtlpExporter();
    }
}
