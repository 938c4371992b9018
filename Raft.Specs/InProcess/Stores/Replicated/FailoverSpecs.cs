using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Protocol;
using Raft.Actors.Replicated;
using Raft.Specs.InProcess.Fixtures;

namespace Raft.Specs.InProcess.Stores.Replicated;

/// <summary>
/// Three actor systems share data over Akka.Remote, and one of them stops.
/// Elections and sockets need real time. Each wait ends when its condition holds, and <see cref="SharedGroup.MaxWait"/>
/// limits it.
/// </summary>
public sealed class FailoverSpecs : IDisposable
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);

    private readonly GroupHosts _hosts = new(3);
    private readonly List<Member> _members = [];

    public FailoverSpecs()
    {
        _members.AddRange(_hosts.Start("shared", () => new ContainerMachine()).Select(group => new Member(
            group.Settings.Node, group.System, group, new ReplicatedContainers(group.Client, SharedGroup.MaxWait))));
    }

    public void Dispose() => _hosts.Dispose();

    [Fact]
    public async Task A_lock_outlives_the_leader_and_who_has_it_next_has_a_higher_token()
    {
        var (leader, ana, bob) = await LeaderAndOthers();
        var anas = ana.Shared.Lock("door", "ana");
        var first = Assert.IsType<LockAnswer.Held>((await anas.TryAcquire(Long)).Value).Grant;

        await leader.System.Terminate();
        var bobs = bob.Shared.Lock("door", "bob");
        var taken = Assert.IsType<LockAnswer.Taken>((await bobs.TryAcquire(Long)).Value);
        var renewed = Assert.IsType<LockAnswer.Held>((await anas.Renew(first, Long)).Value).Grant;
        Assert.True((await anas.Release(renewed)).Value);
        var second = Assert.IsType<LockAnswer.Held>((await bobs.TryAcquire(Long)).Value).Grant;

        Assert.Equal(("ana", first.Token), (taken.By.Owner, taken.By.Token));
        Assert.Equal(first.Token, renewed.Token);
        Assert.True(second.Token > first.Token);
    }

    [Fact]
    public async Task A_value_written_through_one_node_is_read_through_another_after_the_leader_dies()
    {
        var (leader, one, other) = await LeaderAndOthers();
        Assert.True((await one.Shared.Value<int>("count").Set(1)).IsCommitted);

        await leader.System.Terminate();
        Assert.Equal(2, (await other.Shared.Value<int>("count").Update(old => old.Or(0) + 1)).Value);

        Assert.Equal(2, (await one.Shared.Value<int>("count").Get()).Value.Value);
        Assert.True(await one.Group.Leadership.GetLeader(SharedGroup.MaxWait) is { } now && now != leader.Name);
    }

    private async Task<(Member Leader, Member One, Member Other)> LeaderAndOthers()
    {
        var name = await _members[0].Group.Leadership.GetLeader(SharedGroup.MaxWait);
        var leader = _members.Single(member => member.Name == name);
        var others = _members.Where(member => member != leader).ToList();
        return (leader, others[0], others[1]);
    }

    private sealed record Member(NodeId Name, ActorSystem System, RaftGroup Group, ReplicatedContainers Shared);
}
