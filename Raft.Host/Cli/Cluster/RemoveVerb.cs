using System.CommandLine;

namespace Raft.Host.Cli;

/// <summary><c>raft remove NODE</c>.</summary>
internal sealed class RemoveVerb : MembershipVerb
{
    private readonly Argument<string> _node = new("NODE") { Description = "The member; it may be the leader" };

    public RemoveVerb()
        : base(
            "remove",
            "Remove a member. Its process runs on until you stop it. In a placed set, this drains a host and ends when "
                + "it is empty, or declares a silent one dead.",
            "raft remove node-4",
            "raft remove node-1                         # a leader transfers leadership first") => Add(_node);

    protected override bool IsForSets => true;

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var node = line.GetValue(_node)!;
        if (Set is { } set)
            return await ChangeSet(line, set, node, null, cancel);
        using var cluster = Cluster(line);
        var answer = await RemoveMember(cluster, node, cancel);
        return Report(line, answer, output => output.WriteLine(
            answer.Read(Api.ApiJson.Bodies.MembersBody).SetAside is [_, ..] folder
                ? $"{node} removed. Its former data is in {folder}: delete that when you no longer need it"
                : $"{node} removed"));
    }
}
