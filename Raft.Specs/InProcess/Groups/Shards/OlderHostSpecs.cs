using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Fixtures;
using static Raft.Specs.InProcess.Fixtures.GroupHosts;

namespace Raft.Specs.InProcess.Groups.Shards;

/// <summary>The restore of a shard with a member whose recorded version cannot take part.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class OlderHostSpecs
{
    [Fact]
    public async Task An_older_host_can_be_given_up_only_if_it_is_gone_and_takes_part_if_it_has_a_keeper()
    {
        await using var hosts = new GroupHosts(voters: 3, hocon: "akka.remote.untrusted-mode = on");
        var shard = ((int[])[FeatureLevel.KnownLibrary, FeatureLevel.KnownLibrary, 1]).Select(Start).ToList()[0];
        var older = hosts.MemberOf(2).Node;
        await Write(shard.Client);
        await Wait.Until("its level is recorded", () => shard.Link.Members?.Members[older] is { Incarnation: not 0 });
        using var backup = await shard.Client.Backup(MaxWait);
        Assert.Equal(3, (await Plan()).Members.Count());

        var keeper = await hosts.Systems[2].ActorSelection($"/user/{ShardKeeper.ActorName}").ResolveOne(MaxWait);
        await keeper.GracefulStop(MaxWait);

        Assert.Contains("upgrade it first", (await Assert.ThrowsAsync<InvalidDataException>(() => Plan())).Message);
        Assert.Contains("is not gone", (await Assert.ThrowsAsync<InvalidDataException>(() => Plan(older))).Message);

        await hosts.Systems[2].Terminate();
        Assert.Equal(2, (await Plan(older)).Members.Count());

        await hosts.Restart(2);
        _ = hosts[2].Keeper;                    // now a host without this shard has the address
        var next = ((ExtendedActorSystem)hosts.Systems[0]).Provider.ResolveActorRef($"{hosts.AddressOf(2)}/user");
        await Wait.Until("it is connected", () => next.Ask<ActorIdentity>(new Identify(1), TimeSpan.FromSeconds(5))
            .ContinueWith(
                one => one is { IsCompletedSuccessfully: true, Result.Subject: not (null or Nobody) },
                TaskScheduler.Default));
        Assert.Equal(2, (await Plan(older)).Members.Count());

        RaftGroup Start(int level, int host) => hosts[host].StartShard(
            "s", 1, 1, RaftSettings.Create(hosts[host].Config.GetConfig("raft")) with { LibraryLevel = level },
            Ballast.Create);

        Task<ShardRestorePlan> Plan(params NodeId[] without) =>
            new ShardRestore(shard, without, again: false).Plan(backup);
    }
}
