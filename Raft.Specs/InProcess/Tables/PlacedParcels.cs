using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Specs.InProcess.Groups.Shards.Placement;

namespace Raft.Specs.InProcess.Tables;

/// <summary>A placed set with a table of parcels, in several releases.</summary>
internal static class PlacedParcels
{
    public static async Task<IRaftClient<Parcels>> DeployDrop(PlacedHosts set, Release release)
    {
        await Write(set, 0);
        await set.Stop(0, 1, 2);
        release.HasDrop = true;
        await set.Start(0, 1, 2);
        await Write(set, 1);
        await set.Settled();
        return set.Shop[0].GetRequiredService<IRaftClient<Parcels>>();
    }

    public static Task<RaftDone[]> Write(PlacedHosts set, int key) => Task.WhenAll(set.Accounts.Select(
        depot => set.Shop[0].GetRequiredService<IRaftClient<Parcels>>().Send(new Add(depot, key, 1))));

    public static PlacedHosts Hosts(Release release, int shards) => new(size: 5, shards)
    {
        Services = services => services.AddSingleton(release).AddRaftClient<Parcels>("bank"),
        OtherMachine = (akka, section) => akka.WithRaftShards<Parcels>(
            "bank", shards, section, request => (request as Add)?.Depot ?? (request as Weigh)?.Depot ?? ""),
    };

    private sealed record MisnamedParcel(int Mass);

    [RaftType("add")]
    public sealed record Add(string Depot, [RaftOnce] int First, int Rows) : IRaftCommand;

    [RaftType("weigh")]
    public sealed record Weigh(string Depot) : IRaftQuery<int>;

    [RaftType("inspect")]
    public sealed record Inspect(int Depth = 0) : IRaftJob;

    [RaftType("inspect")]
    public sealed record FailingInspect : IRaftJob;

    private sealed record Parcel(int Weight);

    private sealed record TaxedParcel(int Weight, int Vat = 19);

    private sealed record RetaxedParcel(int Weight, int Vat = 21);

    private sealed record MetricParcel([RaftIndex] decimal Kilos);

    private sealed record IndexedParcel([RaftIndex] int Weight);

    /// <summary>The spec sets the pace of its builds, so that they outlast the growth on any machine.</summary>
    public sealed class Release
    {
        public System.Collections.Concurrent.ConcurrentBag<TableEngine> Engines { get; } = [];

        public bool HasIndex { get; set; }

        public bool Migrates { get; set; }

        /// <summary>A weight for which the migration throws, or null.</summary>
        public int? FailsAt { get; set; }

        public bool HasDrop { get; set; }

        public bool HasSecondDrop { get; set; }

        public bool DropsDepth { get; set; }

        public bool IsMisnamed { get; set; }

        public int Vat { get; set; }

        /// <summary>The default with which an earlier release has added the rate, or null.</summary>
        public int? FirstVat { get; set; }

        public void Pace(int rows) => Engines.ToList().ForEach(engine => engine.RowsOfAChore = rows);
    }

    public sealed class Parcels : RaftTableMachine
    {
        private readonly bool _dropsDepth;

        public Parcels(Release release)
        {
            _dropsDepth = release.DropsDepth;
            if (release.HasIndex)
                Declare(weight => new IndexedParcel(weight), parcels => parcels.Seek(parcel => parcel.Weight).Count());
            else if (release.Migrates)
                DeclareMigration(release.FailsAt);
            else if (release.Vat == 19)
                Declare(weight => new TaxedParcel(weight), _ => 0);
            else if (release.Vat == 21)
                Declare(weight => new RetaxedParcel(weight), parcels => parcels.Seek().Single().Value.Vat);
            else if (release.IsMisnamed)
                Declare(weight => new MisnamedParcel(weight), _ => 0);
            else
                Declare(weight => new Parcel(weight), parcels => parcels.Seek().Count());
            if (release.FirstVat is { } first)
                FirstDefault("parcels.Vat", first);
            if (release.HasDrop)
                Drop(2, "labels");
            if (release.HasSecondDrop)
                Drop(2, "stickers");
            if (release.DropsDepth)
                Drop(2, "command:inspect.Depth");
            Engine.RowsOfAChore = 0;
            release.Engines.Add(Engine);
        }

        private void DeclareMigration(int? failsAt) => Migrate(
            2,
            Declare(
                weight => new MetricParcel(weight / 1000m),
                parcels => (int)parcels.Seek(parcel => parcel.Kilos).Sum(parcel => parcel.Value.Kilos * 1000)),
            failsAt is null
                ? new Func<Parcel, MetricParcel>(old => new(old.Weight / 1000m))
                : old => old.Weight == failsAt ? throw new FormatException() : new(old.Weight / 1000m),
            back: parcel => new Parcel((int)(parcel.Kilos * 1000)));

        private RaftTable<int, TRow> Declare<TRow>(Func<int, TRow> create, Func<RaftTable<int, TRow>, int> count)
            where TRow : notnull
        {
            // Later keys are lower, so new rows arrive behind the build.
            var parcels = Table<int, TRow>("parcels");
            Command((Add add) =>
                Enumerable.Range(add.First, add.Rows).ToList().ForEach(id => parcels.Set(-id, create(id % 97))));
            if (_dropsDepth)
                Job((FailingInspect _) => parcels.Seek(), (_, _, _) => throw new FormatException());
            else
                Job((Inspect _) => parcels.Seek(), (_, _, _) => { });
            Query((Weigh _) => count(parcels), inBackground: true);
            return parcels;
        }
    }
}
