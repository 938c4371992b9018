using System.CommandLine;
using System.Text.Json.Nodes;
using Raft.Host.Api;
using Raft.Host.Configuration;
using Raft.Host.Nodes;

namespace Raft.Host.Cli;

/// <summary><c>raft move</c>: new addresses for the nodes of a stopped cluster.</summary>
internal sealed class MoveVerb : Verb
{
    private readonly OfflineOptions _offline = new();

    private readonly Option<string?> _members = new("--members")
    {
        Description = "The new addresses (default: raft.members). Members without a new one keep theirs",
        HelpName = "NODE=ADDRESS,…",
    };

    private readonly Option<bool> _json = new("--json") { Description = "Print the result in JSON" };

    public MoveVerb()
        : base(
            "move",
            "Give the nodes of a stopped cluster new addresses. They keep their data and their membership. Do it on "
                + "every node before you start one. While the cluster runs, use raft add instead.",
            "raft move --config hocon/node-1.conf --data data        # the addresses in raft.members are new",
            "raft move --config hocon/node-1.conf --data data --members node-2=127.0.0.1:9012")
    {
        _offline.AddTo(this);
        Add(_members);
        Add(_json);
    }

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var plan = _offline.Plan(line);
        await using var offline = OfflineSystem.Open(plan);
        // The file may also have members that were removed since.
        var known = (await offline.Read(_ => { })).Ledger.Configuration;
        var members = line.GetValue(_members) is { } named
            ? OfflineOptions.Members(named)
            : [.. plan.Raft.ListedMembers.Members.Values.Where(member => known.IsMember(member.Node))];
        try
        {
            var moved = (await offline.Node.Move(members, OfflineOptions.Note("move", null))).Ledger.Configuration;
            line.InvocationConfiguration.Output.WriteLine(line.GetValue(_json)
                ? new JsonObject
                {
                    ["node"] = plan.Name,
                    ["members"] = new JsonObject(moved.Members.Values.Select(member =>
                        KeyValuePair.Create<string, JsonNode?>(member.Node.Value, member.Address))),
                }.ToJsonString()
                : $"{plan.Name} finds the members at "
                    + string.Join(", ", moved.Members.Values.Select(member => $"{member.Node}={member.Address}")));
            if (line.GetValue(_members) is null
                && known.Members.Keys.Except(members.Select(one => one.Node)).ToList() is [_, ..] unlisted)
                WriteError(
                    line,
                    $"the addresses of {string.Join(", ", unlisted)} have not changed, because raft.members does not "
                    + "list them. If they have moved too, repeat the command with --members");
            if (moved.Members.Count > 1)
                WriteError(line, "do the same on every other node before you start one");
            return ExitCode.Done;
        }
        catch (InvalidDataException refused)
        {
            throw new UsageException(refused.Message);
        }
    }
}
