using Raft.Host.Nodes;

namespace Raft.Specs.InProcess.Host.Nodes;

public sealed class TraceExportSpecs
{
    private const string Endpoint = "OTEL_EXPORTER_OTLP_ENDPOINT=http://127.0.0.1:4317";
    private const string Automatic = $"{Endpoint} DOTNET_STARTUP_HOOKS=hook.dll OTEL_DOTNET_AUTO_HOME=/otel";

    [Theory]
    [InlineData("", true, false, null)]
    [InlineData("OTEL_EXPORTER_OTLP_ENDPOINT=", true, false, null)]
    [InlineData(Endpoint, true, true, null)]
    [InlineData("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT=http://127.0.0.1:4318/v1/traces", false, true, null)]
    [InlineData("OTEL_TRACES_EXPORTER=OTLP", false, true, null)]
    [InlineData($"{Endpoint} OTEL_TRACES_EXPORTER=none", false, false, null)]
    [InlineData("OTEL_TRACES_EXPORTER=zipkin,otlp", false, true, "names 'zipkin'")]
    [InlineData("OTEL_EXPORTER_OTLP_ENDPOINT=collector:4317", false, false, "is not a URL of HTTP")]
    [InlineData(Automatic, true, false, null)]
    [InlineData(Automatic, false, true, "DOTNET_STARTUP_HOOKS has no effect")]
    public void The_variables_decide_whether_traces_are_sent(string set, bool hasJit, bool isSent, string? warning)
    {
        var variables = set.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(pair => pair.Split('='))
            .ToDictionary(pair => pair[0], pair => pair[1]);
        List<string> warnings = [];

        Assert.Equal(isSent, TraceExport.IsWanted(variables.GetValueOrDefault, hasJit, warnings.Add));

        Assert.Equal(warning is null ? 0 : 1, warnings.Count);
        Assert.All(warnings, text => Assert.Contains(warning!, text, StringComparison.Ordinal));
    }
}
