namespace Raft.Specs.Tools.Chaos;

/// <summary>The kinds of network faults.</summary>
internal static class NetworkFaults
{
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestLoss = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan MostDelay = TimeSpan.FromMilliseconds(300);

    public static List<Fault> Of(ChaosCluster cluster)
    {
        var faults = new List<Fault>
        {
            new("isolated", 3, Longest, context => Isolate(cluster, context, hears: false, speaks: false)),
            new("deaf", 2, Longest, context => Isolate(cluster, context, hears: false, speaks: true)),
            new("mute", 2, Longest, context => Isolate(cluster, context, hears: true, speaks: false)),
            new("slow links", 2, Longest, context => Slow(cluster, context)),
            new("broken links", 2, Longest, context => Break(cluster, context)),
        };
        if (Network.KnowsPairs)
        {
            faults.Add(new Fault("one-way cut", 2, Longest, context => CutOneWay(cluster, context)));
            faults.Add(new Fault("split", 2, Longest, context => Split(cluster, context)));
        }

        if (cluster.Cables is { } cables)
            faults.Add(new Fault("lost packets", 4, LongestLoss, context => Lose(cluster, cables, context)));

        return faults;
    }

    private static async Task Lose(ChaosCluster cluster, Cables cables, FaultContext context)
    {
        var victim = await context.Victim(cluster.Size);
        var (to, from) = (context.Parameters.First % 3 != 0, context.Parameters.First % 3 != 1);
        var direction = to && from ? "to and from" : to ? "to" : "from";
        context.Say($"{direction} {ChaosCluster.NameOf(victim)}");
        cables.Lose(victim, to, from);
        await context.Last();
        cables.Heal(victim);
    }

    private static async Task Isolate(ChaosCluster cluster, FaultContext context, bool hears, bool speaks)
    {
        var victim = await context.Victim(cluster.Size);
        var others = cluster.Nodes.Where(n => n != victim).ToList();
        context.Say(ChaosCluster.NameOf(victim));
        if (!hears)
            cluster.Network.Cut(others.Select(other => (other, victim)));
        if (!speaks)
            cluster.Network.Cut(others.Select(other => (victim, other)));
        await context.Last();
        cluster.Network.Heal();
    }

    private static async Task CutOneWay(ChaosCluster cluster, FaultContext context)
    {
        var victim = await context.Victim(cluster.Size);
        var other = context.Parameters.AnyOther(cluster.Size);
        if (other == victim)
            other = context.Parameters.Any(cluster.Size);
        context.Say($"from {ChaosCluster.NameOf(victim)} to {ChaosCluster.NameOf(other)}");
        cluster.Network.Cut([(victim, other)]);
        await context.Last();
        cluster.Network.Heal();
    }

    // The bits of the random number select the side of each node. Each split can occur, also one with an empty side.
    private static async Task Split(ChaosCluster cluster, FaultContext context)
    {
        bool IsLeft(int node) => (context.Parameters.First >> node & 1) == 0;
        string Names(bool left) =>
            string.Join(' ', cluster.Nodes.Where(n => IsLeft(n) == left).Select(ChaosCluster.NameOf));
        context.Say($"{Names(true)} | {Names(false)}");
        cluster.Network.Cut(Pairs(cluster).Where(pair => IsLeft(pair.From) != IsLeft(pair.To)));
        await context.Last();
        cluster.Network.Heal();
    }

    private static async Task Slow(ChaosCluster cluster, FaultContext context)
    {
        context.Say($"by up to {MostDelay.TotalMilliseconds:F0} ms");
        cluster.Network.Delay(Pairs(cluster), MostDelay);
        await context.Last();
        cluster.Network.Heal();
    }

    // Data in transit is lost when a connection breaks. In this way a stream loses messages.
    private static async Task Break(ChaosCluster cluster, FaultContext context)
    {
        var one = context.Parameters.Any(cluster.Size);
        var other = context.Parameters.AnyOther(cluster.Size);
        context.Say($"between {ChaosCluster.NameOf(one)} and {ChaosCluster.NameOf(other)}, repeatedly");
        var over = context.Last();
        do
            cluster.Network.Reset(one, other);
        while (!await Wait.Ends(over, TimeSpan.FromMilliseconds(300)));
    }

    private static IEnumerable<(int From, int To)> Pairs(ChaosCluster cluster) =>
        from one in cluster.Nodes from other in cluster.Nodes where one != other select (one, other);
}
