using Raft.Specs.InProcess.Samples;
using Raft.Specs.Processes.Packages;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes;

/// <summary>
/// A service with Akka.Hosting that a user writes with the samples of the documents, on the packed library.
/// </summary>
[Collection("processes")]
public sealed class WorkerSpecs : IDisposable
{
    private const int Size = 3;

    private readonly UserFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_worker_on_three_processes_replicates_its_state_and_survives_a_loss_by_its_lease()
    {
        await Build();
        var ports = Enumerable.Range(0, Size).Select(_ => FreePort.Next()).ToList();
        var workers = Enumerable.Range(0, Size).Select(node => Start(node, ports)).ToList();
        try
        {
            // Each worker deposits 4, and sees what the others have deposited before.
            foreach (var worker in workers)
                await worker.WaitForOutput("3 members");
            foreach (var worker in workers)
                await worker.WaitForOutput("ana has ");
            Assert.Equal(
                ["ana has 12", "ana has 4", "ana has 8"],
                workers.Select(worker => worker.Output.Split('\n').Single(line => line.StartsWith("ana "))).Order());

            await workers[0].Kill();

            foreach (var worker in workers[1..])
                await worker.WaitForOutput("2 members, and the split-brain resolver has its lease");
        }
        finally
        {
            foreach (var worker in workers)
                await worker.DisposeAsync();
        }
    }

    private async Task Build()
    {
        await _folder.Pack("Raft.Actors");
        await _folder.Write("worker.csproj", """
            <Project Sdk="Microsoft.NET.Sdk.Worker">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <RestorePackagesPath>packages</RestorePackagesPath>
              </PropertyGroup>
              <ItemGroup>
                <FrameworkReference Include="Microsoft.AspNetCore.App" />
                <PackageReference Include="Akka.Cluster.Hosting" Version="1.5.75" />
                <PackageReference Include="RaftAkka.Actors" Version="*" />
              </ItemGroup>
            </Project>
            """);
        var worker = EmbeddingSpecs.Document("docs/worker.md");
        var lease = EmbeddingSpecs.Document("docs/lease.md");
        await _folder.Write(
            "Sample.cs", string.Concat(worker.Split("```csharp\n")[2..].Select(block => block.Split("```")[0])));
        await _folder.Write("Hosted.cs", worker.Split("```csharp\n")[1].Split("```")[0]);
        await _folder.Write("Exclusive.cs", lease.Split("```csharp\n")[1].Split("```")[0]);
        await _folder.Write("Program.cs", """
            using Akka.Actor;
            using Akka.Cluster;
            using Akka.Hosting;
            using Raft.Actors.Hosting;
            using Raft.Actors.Replicated;
            using Shop;

            var builder = Host.CreateApplicationBuilder(args);
            builder.Logging.SetMinimumLevel(LogLevel.Warning);
            builder.Services.AddAkka("shop", akka =>
            {
                Exclusive.AddReports(akka, builder.Configuration);
                akka.WithRaftGroup<Bank>("bank", builder.Configuration.GetSection("raft"));
                // The spec does not wait for the usual 20 s, and an election can take long on a busy machine.
                akka.AddHocon(
                    "akka.cluster.split-brain-resolver { stable-after = 3s, down-all-when-unstable = 60s }",
                    HoconAddMode.Prepend);
            });
            builder.Services.AddRaftClient<Bank>("bank").AddHostedService<Teller>().AddHostedService<Watcher>();
            await builder.Build().RunAsync();

            sealed class Watcher(ActorSystem akka, IRequiredActor<ContainerMachine> leases) : BackgroundService
            {
                protected override async Task ExecuteAsync(CancellationToken stop)
                {
                    var locks = new ReplicatedContainers((await leases.GetRaftGroup(stop)).Client);
                    for (var seen = ""; ; await Task.Delay(100, stop))
                    {
                        var holder = await locks.Lock("shop-akka-sbr").Holder();
                        var now = $"{Cluster.Get(akka).State.Members.Count} members"
                            + (holder.Value is null ? "" : ", and the split-brain resolver has its lease");
                        if (now != seen)
                            Console.WriteLine(seen = now);
                    }
                }
            }
            """);
        await _folder.Dotnet("build", "-o", "out", "-v", "q");
    }

    private HostProcess Start(int node, List<int> ports) => HostProcess.StartFile(
        "dotnet",
        [
            Path.Combine(_folder.Path, "out", "worker.dll"), $"--raft:node=node-{node}",
            .. ports.Select((port, i) => $"--raft:members:node-{i}=127.0.0.1:{port}"),
            $"--raft:dataFolder={Path.Combine(_folder.Path, "data", $"{node}")}",
            $"--seeds:0=akka.tcp://shop@127.0.0.1:{ports[0]}", $"--seeds:1=akka.tcp://shop@127.0.0.1:{ports[1]}",
        ]);
}
