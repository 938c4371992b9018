using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Released;

/// <summary>How much of the machine an upgrade has.</summary>
/// <param name="Elections">The nodes' settings for elections.</param>
/// <param name="Rest">A longer pause of each client, which leaves CPU for the starts.</param>
/// <param name="Variables">The environment variables of the processes.</param>
internal sealed record UpgradePace(string Elections, TimeSpan Rest, Dictionary<string, string> Variables)
{
    /// <summary>A user's settings and full load. Nothing else should use the machine.</summary>
    public static readonly UpgradePace Alone = new(ProcessCluster.UsualElections, TimeSpan.Zero, []);

    /// <summary>Beside other specs. A process lives for seconds, so it does not optimize its code.</summary>
    public static readonly UpgradePace Shared = new(
        ProcessCluster.PatientElections, TimeSpan.FromMilliseconds(500), new() { ["DOTNET_TC_CallCounting"] = "0" });
}
