using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Released;

/// <summary>
/// The program in <c>Shop/</c>, which has a bank and collections. There is one bank for each format in which releases
/// have stored it. Akka's JSON has the name of the assembly, so each runs in a process of its own.
/// </summary>
internal static class FrozenShop
{
    /// <summary>A <c>TypedMachine</c> with Akka's JSON, one with System.Text.Json, and a <c>RaftMachine</c>.</summary>
    public const string AkkaBank = "AkkaBank", JsonBank = "JsonBank", MachineBank = "MachineBank";

    /// <summary>The folder of one run without a snapshot.</summary>
    public const string Log = "embedded";

    /// <summary>The file with the release's result of a second run.</summary>
    public const string Answer = "answer.txt";

    /// <summary>The folders of one run with a snapshot.</summary>
    public static IEnumerable<(string Folder, string Bank)> Snapshots =>
        [("typed-akka", AkkaBank), ("typed-json", JsonBank)];

    public static async Task Write(ProductBuild build, string frozen)
    {
        await Run(build, MachineBank, Directory.CreateDirectory(Path.Combine(frozen, Log)).FullName);
        foreach (var (folder, bank) in Snapshots)
        {
            var data = Directory.CreateDirectory(Path.Combine(frozen, folder)).FullName;
            await Run(build, bank, data);
            await File.WriteAllLinesAsync(Path.Combine(data, Answer), [await RunOnACopy(build, bank, data)]);
        }
    }

    /// <summary>Returns the program's last line.</summary>
    public static async Task<string> RunOnACopy(ProductBuild build, string bank, string data)
    {
        using var copy = TempFolder.Create("frozen");
        Folders.Copy(data, copy);
        return await Run(build, bank, copy);
    }

    private static async Task<string> Run(ProductBuild build, string bank, string data)
    {
        using var work = TempFolder.Create("shop");
        var sources = ((string[])["Program", "SharedState", bank]).Select(name =>
            File.ReadAllText(Path.Combine(Repository.Root, "Raft.Specs", "Released", "Shop", $"{name}.cs.txt")));
        var config = Path.Combine(work, "shop.conf");
        await File.WriteAllTextAsync(config, FrozenWriter.Settings(data));
        await using var process = HostProcess.StartVersion(build.Compile(work, "Shop", [.. sources]), config);
        Assert.True(await process.Exit(ProcessCluster.MaxWait) == 0, process.Output + process.Error);
        return process.Output.TrimEnd().Split('\n')[^1];
    }
}
