// Runs three nodes of the service on this computer: dotnet cluster.cs [FOLDER OF THE SERVICE]
// The nodes are the profiles node-1 to node-3 in the service's Properties/launchSettings.json. You can start any
// others.
#:property PublishAot=false
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Threading.Channels;

const string Profiles = "Properties/launchSettings.json";
const string Usage = "Type kill leader, kill node-2, start node-2 or quit.";

var services = args.Length > 0 ? args : Directory.GetDirectories(".");
if (services.Where(one => File.Exists($"{one}/{Profiles}")).ToList() is not [var service])
{
    Console.Error.WriteLine($"Name the folder of one service, which has {Profiles}: dotnet cluster.cs FOLDER");
    return 2;
}

// The nodes run from a build of their own, so that you can build and test meanwhile.
var folder = Path.GetFullPath(service);
var project = Path.GetFileNameWithoutExtension(Directory.GetFiles(folder, "*.csproj").Single());
using (var build = Process.Start("dotnet", ["build", folder, "--output", $"{folder}/bin/cluster", "-v", "q"]))
{
    build.WaitForExit();
    if (build.ExitCode != 0)
        return build.ExitCode;
}

var nodes = JsonNode.Parse(File.ReadAllText($"{folder}/{Profiles}"))!["profiles"]!.AsObject()
    .Where(profile => profile.Key.StartsWith("node-", StringComparison.Ordinal))
    .ToDictionary(profile => profile.Key, profile => profile.Value!);
var running = new ConcurrentDictionary<string, Process>();
var orders = Channel.CreateBounded<string>(16);
using var http = new HttpClient { Timeout = TimeSpan.FromSeconds(2) };
using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Quit);
using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Quit);
using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Quit);
string? leader = null;

Directory.CreateDirectory("data");
var earlier = nodes.Keys.Where(node => Directory.Exists(
    $"{folder}/{nodes[node]["environmentVariables"]!["raft__dataFolder"]}")).ToList();
foreach (var node in nodes.Keys.Take(3).Union(earlier))
    Start(node);
// Only a laptop may take missing folders for a new cluster. In production, a person runs raft bootstrap.
if (earlier.Count == 0 && Laptop() is var laptop && $"{laptop?["raft"]?["founders"] ?? "none"}" == "none")
    _ = Bootstrap($"{laptop?["operatorToken"]}");
Console.WriteLine($"The dashboard is at /raft/ of each node, and its token is in appsettings.Laptop.json. {Usage}");
_ = ReportLeaders();
_ = Task.Run(async () =>
{
    while (Console.ReadLine() is { } line)
        await orders.Writer.WriteAsync(line);
});
await foreach (var order in orders.Reader.ReadAllAsync())
{
    switch (order.Split(' ', StringSplitOptions.RemoveEmptyEntries))
    {
        case ["kill", "leader"] when leader is { } node: Kill(node); break;
        case ["kill", "leader"]: Console.WriteLine("No node leads at the moment."); break;
        case ["kill", var node] when nodes.ContainsKey(node): Kill(node); break;
        case ["start", var node] when nodes.ContainsKey(node): Start(node); break;
        case ["quit"]: orders.Writer.TryComplete(); break;
        default: Console.WriteLine(Usage); break;
    }
}

foreach (var node in running.Keys)
    Kill(node);
return 0;

void Quit(PosixSignalContext signal)
{
    signal.Cancel = true;
    orders.Writer.TryComplete();
}

string UrlOf(string node) => $"{nodes[node]["applicationUrl"]}";

JsonNode? Laptop() => File.Exists($"{folder}/appsettings.Laptop.json")
    ? JsonNode.Parse(
        File.ReadAllText($"{folder}/appsettings.Laptop.json"), null,
        new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true })
    : null;

// What raft bootstrap does. The request is refused until all three nodes run.
async Task Bootstrap(string token)
{
    using var patient = new HttpClient { DefaultRequestHeaders = { { "Authorization", $"Bearer {token}" } } };
    var refusal = "";
    for (var attempt = 0; attempt < 60; attempt++)
    {
        await Task.Delay(2000);
        try
        {
            using var response = await patient.PostAsync($"{UrlOf(nodes.Keys.First())}/raft/v1/bootstrap", null);
            if (response.IsSuccessStatusCode)
            {
                Console.WriteLine("The cluster is bootstrapped.");
                return;
            }

            refusal = await response.Content.ReadAsStringAsync();
        }
        catch (Exception silent) when (silent is HttpRequestException or SocketException or TaskCanceledException)
        {
            refusal = silent.Message;
        }
    }

    Console.WriteLine($"The cluster is not bootstrapped, so run raft bootstrap yourself: {refusal}");
}

void Start(string node)
{
    if (running.ContainsKey(node))
    {
        Console.WriteLine($"{node} runs already");
        return;
    }

    var start = new ProcessStartInfo("dotnet", [$"bin/cluster/{project}.dll", $"--urls={UrlOf(node)}"])
    {
        WorkingDirectory = folder,
        RedirectStandardOutput = true,
        RedirectStandardError = true,
    };
    foreach (var (name, value) in nodes[node]["environmentVariables"]!.AsObject())
        start.Environment[name] = $"{value}";
    var process = running[node] = Process.Start(start)!;
    var log = Path.Combine("data", $"{project}-{node}.log");
    Console.WriteLine($"{node} starts at {UrlOf(node)}/raft/ and logs to {log}");
    _ = Task.Run(async () =>
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.Create,
            Access = FileAccess.Write,
            Share = FileShare.ReadWrite,
            BufferSize = 0,
        };
        await using (var file = new FileStream(log, options))
        {
            var output = Stream.Synchronized(file);
            await Task.WhenAll(
                process.StandardOutput.BaseStream.CopyToAsync(output),
                process.StandardError.BaseStream.CopyToAsync(output));
        }

        if (running.TryRemove(KeyValuePair.Create(node, process)))
            Console.WriteLine($"{node} has ended by itself: see {log}");
    });
}

// As in a crash: the node gets no time to hand over.
void Kill(string node)
{
    if (running.TryRemove(node, out var process))
    {
        process.Kill();
        process.WaitForExit();
    }

    Console.WriteLine(process is null ? $"{node} does not run" : $"{node} is killed");
}

async Task ReportLeaders()
{
    for (; ; await Task.Delay(500))
    {
        var found = (await Task.WhenAll(running.Keys.Select(IfLeads))).FirstOrDefault(node => node is not null);
        var isNew = found is not null && found != leader;
        leader = found;
        if (isNew)
            Console.WriteLine($"{found} leads");
    }
}

async Task<string?> IfLeads(string node)
{
    try
    {
        using var response = await http.GetAsync($"{UrlOf(node)}/health/leader");
        return response.IsSuccessStatusCode ? node : null;
    }
    catch (Exception silent) when (silent is HttpRequestException or SocketException or TaskCanceledException)
    {
        return null;
    }
}
