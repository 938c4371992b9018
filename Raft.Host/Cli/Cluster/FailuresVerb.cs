using System.CommandLine;
using Raft.AspNetCore;
using Raft.Host.Output;

namespace Raft.Host.Cli;

/// <summary><c>raft failures</c>: the timers and effects whose failure a state machine has not handled.</summary>
internal sealed class FailuresVerb : ClientVerb
{
    private readonly Option<bool> _dismiss = new("--dismiss")
    {
        Description = "Remove the printed failures from the list. The state does not change",
    };

    public FailuresVerb()
        : base(
            "failures",
            "List the timers and effects of an application's RaftMachine that have failed without a handler.",
            "raft failures --nodes https://shop/raft --group orders",
            "raft failures --nodes https://shop/raft --group orders --dismiss") => Add(_dismiss);

    protected override bool IsForAnyGroup => true;

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        using var cluster = MachineGroup(line);
        var answer = await cluster.Get("/v1/failures", cancel);
        var listed = answer.Ok ? answer.Read(MachineJson.Bodies.FailuresBody) : null;
        var code = Report(line, answer, output => Print(listed!, output));
        if (!line.GetValue(_dismiss) || listed is not { Items: [var latest, ..] })
            return code;
        var done = await cluster.Write(HttpMethod.Delete, $"/v1/failures?upTo={latest.Index}", null, null, cancel);
        return Report(line, done, output =>
            output.WriteLine($"{done.Read(MachineJson.Bodies.DismissedBody).Dismissed} dismissed"));
    }

    private static void Print(FailuresBody listed, TextWriter output)
    {
        if (listed.Total == 0)
            output.WriteLine("no unhandled failures");
        if (listed.Total > listed.Items.Count)
            output.WriteLine($"{listed.Total - listed.Items.Count} earlier failures are only counted");
        foreach (var failure in listed.Items.Reverse())
            output.WriteLine(TerminalText.Plain(failure.Text));
    }
}
