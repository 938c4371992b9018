using System.Text.RegularExpressions;

namespace Raft.Specs.Tidy;

/// <summary>The protocols of Raft.Host only translate: the service below them decides.</summary>
public sealed partial class LayerSpecs
{
    // It puts a server together, and gives the store to its service.
    private static readonly string[] Builders = ["HttpServer.cs"];

    [Theory]
    [InlineData("Http", "Etcd|Course")]
    [InlineData("Etcd", "Http|Course")]
    [InlineData("Course/Classic", "Http|Etcd")]
    [InlineData("Course/Controller", "Http|Etcd")]
    [InlineData("Server", "Http|Etcd")]
    [InlineData("Store", "Http|Etcd|Server|Live|Nodes")]
    public void A_folder_uses_no_protocol_beside_it_or_above_it(string folder, string others) =>
        Assert.Empty(Files(folder, new Regex($@"Raft\.Host\.({others})\b")));

    [Theory]
    [InlineData("Http")]
    [InlineData("Etcd")]
    [InlineData("Server")]
    [InlineData("Course/Classic")]
    [InlineData("Course/Controller")]
    public void A_protocol_reaches_the_store_only_through_the_service(string folder) =>
        Assert.Empty(Files(folder, StoreOrRights()).Except(Builders));

    [Fact]
    public void The_watch_engine_has_no_clock_no_task_and_no_lock() =>
        Assert.Equal(["WatchHub.cs"], Files("Store/Watches", Impure()));

    private static List<string> Files(string folder, Regex text)
    {
        var files = Repository.Files($"Raft.Host/{folder}", ".cs").ToList();
        Assert.NotEmpty(files);
        return [.. files.Where(file => file.Lines.Any(text.IsMatch)).Select(file => Path.GetFileName(file.Path))];
    }

    [GeneratedRegex(@"\bI(KeyValue|Transaction|Served)Store\b|new KeyValueStore|KeyValueMachine|WatchHub|"
        + @"Watches\.(Engine|Capture)|\.May(Somewhere)?\(|session\.Add\(")]
    private static partial Regex StoreOrRights();

    [GeneratedRegex(@"\b(Task|Timer|Stopwatch|DateTime|Random)\b|lock \(")]
    private static partial Regex Impure();
}
