using System.CommandLine;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Output;
using Spectre.Console;

namespace Raft.Host.Cli;

/// <summary><c>raft members</c>.</summary>
internal sealed class MembersVerb : ClientVerb
{
    private readonly Consistency _consistency = new();

    public MembersVerb()
        : base(
            "members",
            "List the members: address and role.",
            "raft members",
            "raft members --json",
            "raft members --consistency stale   # from one node's log; works without a leader")
        => _consistency.AddTo(this);

    protected override bool IsForAnyGroup => true;

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        using var cluster = Cluster(line);
        var answer = await cluster.Get("/v1/members" + _consistency.Query(line), cancel);
        return Report(line, answer, output =>
        {
            var members = answer.Read(ApiJson.Bodies.MembersBody).Members;
            if (IsTerminal(line))
                Terminal.Out.Write(TableOf(members));
            else
                foreach (var member in members)
                    output.WriteLine($"{member.Node}\t{member.Address}\t{member.Role}");
        });
    }

    private static Table TableOf(IReadOnlyList<MemberBody> members)
    {
        var table = new Table().Border(TableBorder.Rounded).AddColumns("node", "address", "role", "priority");
        foreach (var member in members)
            table.AddRow(
                Markup.Escape(member.Node), Markup.Escape(member.Address), $"{member.Role}", $"{member.Priority ?? 1}");
        return table;
    }
}
