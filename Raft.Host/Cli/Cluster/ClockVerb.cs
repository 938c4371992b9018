using System.CommandLine;
using Raft.AspNetCore;
using Raft.Host.Client;

namespace Raft.Host.Cli;

/// <summary><c>raft clock</c>: the stored time of day of a state machine.</summary>
internal sealed class ClockVerb : ClientVerb
{
    private readonly Option<bool> _reset = new("--reset")
    {
        Description = "Set the stored time to the one that the nodes agree on. Context.UtcNow then goes back",
    };

    public ClockVerb()
        : base(
            "clock",
            "Show the stored time of day of an application's RaftMachine. It stands still after the nodes' clocks "
                + "were ahead, until they catch up or you reset it.",
            "raft clock --nodes https://shop/raft --group orders",
            "raft clock --nodes https://shop/raft --group orders --reset") => Add(_reset);

    protected override bool IsForAnyGroup => true;

    protected override bool IsForSets => true;

    protected override Task<int> Run(ParseResult line, CancellationToken cancel) =>
        ForEachGroup(line, group => RunOn(line, group, cancel), cancel);

    private async Task<int> RunOn(ParseResult line, EmbeddedGroup? group, CancellationToken cancel)
    {
        using var cluster = MachineGroup(line, group);
        var shard = Set is null ? "" : $"{group!.Name}: ";
        if (line.GetValue(_reset))
        {
            var done = From(group, await cluster.Write(HttpMethod.Post, "/v1/clock/reset", null, null, cancel));
            return Report(line, done, output => output.WriteLine(
                done.Read(MachineJson.Bodies.ClockResetBody).BackMs is > 0 and var backMs
                    ? $"{shard}the stored time has gone back by {backMs / 1000} s"
                    : $"{shard}the stored time was not ahead"));
        }

        var answer = From(group, await cluster.Get("/v1/clock", cancel));
        return Report(line, answer, output =>
        {
            var (node, own, stored) = answer.Read(MachineJson.Bodies.ClockBody);
            output.WriteLine(
                stored is null ? $"{shard}no command has read the time" : $"{shard}the stored time is {stored:u}");
            output.WriteLine($"{shard}the clock of {node} shows {own:u}");
        });
    }
}
