using Akka.Actor;
using Akka.Remote;
using Raft.Actors.Hosting;
using Raft.Actors.Node;

namespace Raft.Specs.InProcess.AspNetCore;

/// <summary>An application's own death watch can make Akka.Remote block the messages of its group.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class QuarantineSpecs
{
    [Fact]
    public async Task A_mutual_quarantine_is_reported_until_one_side_has_restarted()
    {
        await using var shop = await new ShopCluster(2).Start();
        var (first, second) = ((ExtendedActorSystem)shop.Group(0).System, (ExtendedActorSystem)shop.Group(1).System);

        Quarantine(first, second);
        Quarantine(second, first);

        await Wait.Until("both name the remedy", () => AsksForRestart(0) && AsksForRestart(1));
        await shop.Stop(1);
        await shop.Start();
        await Wait.Until("it is forgotten", () => !Unreachable.Of(first).IsQuarantined(second.Provider.DefaultAddress));

        bool AsksForRestart(int node) => $"{NodeChecks.Ready(shop.Group(node)).Description}".Contains("restart this");
    }

    private static void Quarantine(ExtendedActorSystem by, ExtendedActorSystem of) =>
        ((RemoteActorRefProvider)by.Provider).Quarantine(of.Provider.DefaultAddress, AddressUidExtension.Uid(of));
}
