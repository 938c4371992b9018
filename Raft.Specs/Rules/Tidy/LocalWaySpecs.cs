using Mono.Cecil;
using Raft.Actors;
using Raft.Actors.Client;
using static Raft.Specs.Rules.Tidy.TidySpecs;

namespace Raft.Specs.Rules.Tidy;

/// <summary>
/// A process reaches its group through <see cref="RaftGroup.Client"/>, which survives its node. Code that takes the
/// local way fails with that node, so it needs a reason here.
/// </summary>
[Collection(nameof(CompiledCode))]
public sealed class LocalWaySpecs
{
    private const string GroupClient = $"{nameof(RaftGroup)}::get_{nameof(RaftGroup.Client)}";
    private const string Local = $"{nameof(RaftGroup)}::get_{nameof(RaftGroup.Local)}";
    private const string OnlyOf = $"{nameof(RaftClient)}::{nameof(RaftClient.OnlyOf)}";
    private const string Through = $"{nameof(ClientFactory)}::{nameof(ClientFactory.Through)}";

    private static readonly (string Path, string Member)[] Allowed =
    [
        // Effects and autopilot are the work of one node, as is its hand-over.
        ("Raft.Actors/Groups/NodeLauncher.cs", OnlyOf), ("Raft.Actors/Groups/NodeLauncher.cs", Local),
        ("Raft.Actors/Groups/RaftGroup.cs", Local),
        ("Raft.Actors/Groups/Shards/Placement/Process/RoundActions.cs", Local),
        // An operator has asked for this very member.
        ("Raft.Actors/AspNetCore/Groups/MemberClients.cs", Through),
        // The program checks rights against its own node, and its clients go to another one by themselves.
        ("Raft.Host/", Local),
    ];

    [Fact]
    public void Only_the_work_of_one_node_takes_the_local_way()
    {
        var uses = CompiledCode.Shipped.SelectMany(code => UsesIn(code, Local, OnlyOf, Through)).ToList();

        Nothing(uses.Where(use => !Allowed.Any(one => Covers(one, use))).Select(use => $"{use} needs a reason"));
        Nothing(Allowed.Where(one => !uses.Exists(use => Covers(one, use))).Select(one => $"{one} is not needed"));
    }

    [Fact]
    public void The_program_takes_no_other_way() =>
        Nothing(UsesIn(CompiledCode.Host, GroupClient).Select(use => $"{use.Path} uses {use.Member}"));

    private static bool Covers((string Path, string Member) allowed, (string Path, string Member) use) =>
        use.Member == allowed.Member && use.Path.StartsWith(allowed.Path, StringComparison.Ordinal);

    private static IEnumerable<(string Path, string Member)> UsesIn(CompiledCode code, params string[] members) =>
        from type in code.Types
        from used in CompiledCode.MembersUsedBy(type).OfType<MethodReference>()
        let member = $"{used.DeclaringType.Name}::{used.Name}"
        where members.Contains(member)
        select (CompiledCode.PathOf(type)!, member);
}
