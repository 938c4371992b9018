using System.Runtime.CompilerServices;
using OpenTelemetry;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using Raft.Actors.Tracing;
using Raft.AspNetCore;
using Raft.Host.Http;

namespace Raft.Host.Nodes;

/// <summary>Sends a node's traces to a collector. OpenTelemetry's SDK reads its own <c>OTEL_*</c> variables.</summary>
internal static class TraceExport
{
    private const string Exporter = "OTEL_TRACES_EXPORTER";

    private static readonly string[] Endpoints = ["OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "OTEL_EXPORTER_OTLP_ENDPOINT"];
    private static readonly string[] Protocols = ["OTEL_EXPORTER_OTLP_TRACES_PROTOCOL", "OTEL_EXPORTER_OTLP_PROTOCOL"];

    /// <summary>Starts the export if the variables ask for it. Disposing it sends what is left.</summary>
    /// <param name="node">The name of the node.</param>
    /// <param name="warn">Gets a message about a variable that has no effect.</param>
    public static IDisposable? Start(string node, Action<string> warn)
    {
        if (!IsWanted(Environment.GetEnvironmentVariable, RuntimeFeature.IsDynamicCodeSupported, warn))
            return null;
        try
        {
            return Build(node);
        }
        catch (Exception wrong)
        {
            // The SDK throws what its parsers and files throw. A node must run without its traces.
            warn("OpenTelemetry refuses an OTEL_* variable, so no traces are sent until you correct it: "
                + wrong.GetBaseException().Message.ReplaceLineEndings(" "));
            return null;
        }
    }

    /// <param name="variable">Returns a variable of the environment.</param>
    /// <param name="hasJit">Whether the program can load assemblies.</param>
    /// <param name="warn">Gets a message about a variable that has no effect.</param>
    public static bool IsWanted(Func<string, string?> variable, bool hasJit, Action<string> warn)
    {
        bool Has(string name) => !string.IsNullOrWhiteSpace(variable(name));
        if (!hasJit && Has("DOTNET_STARTUP_HOOKS"))
        {
            warn("DOTNET_STARTUP_HOOKS has no effect, because the native program loads no assemblies: for traces set "
                + "OTEL_EXPORTER_OTLP_ENDPOINT, for other hooks run the JIT build");
        }

        // The automatic instrumentation has an SDK of its own, and each span would be sent twice.
        if (hasJit && Has("DOTNET_STARTUP_HOOKS") && Has("OTEL_DOTNET_AUTO_HOME"))
            return false;
        // The SDK would ignore it, and send the traces to its default address.
        var endpoint = Endpoints.FirstOrDefault(Has);
        if (endpoint is not null
            && !(Uri.TryCreate(variable(endpoint), UriKind.Absolute, out var url) && url.Scheme is "http" or "https"))
        {
            warn($"{endpoint} is not a URL of HTTP, so no traces are sent: write it like http://collector:4317");
            return false;
        }

        if (Protocols.FirstOrDefault(Has) is { } protocol
            && variable(protocol)!.Trim() is not ("grpc" or "http/protobuf"))
        {
            warn($"{protocol} is not grpc or http/protobuf, so no traces are sent: use one of them");
            return false;
        }

        if (!Has(Exporter))
            return endpoint is not null;
        var named = variable(Exporter)!.ToLowerInvariant().Split(',', StringSplitOptions.TrimEntries);
        foreach (var other in named.Except(["otlp", "none"]))
            warn($"{Exporter} names '{other}', which this program does not have: use otlp");
        return named.Contains("otlp");
    }

    private static TracerProvider Build(string node) => Sdk.CreateTracerProviderBuilder()
        .SetResourceBuilder(ResourceBuilder.CreateEmpty().AddTelemetrySdk()
            .AddService("raft", serviceVersion: StatusBody.OwnVersion, serviceInstanceId: node)
            .AddEnvironmentVariableDetector())
        .AddSource(RequestTracing.SourceName, RaftTracing.SourceName)
        .AddOtlpExporter()
        .Build();
}
