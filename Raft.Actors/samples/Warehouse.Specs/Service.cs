using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;

namespace Warehouse.Specs;

/// <summary>
/// The whole service in the process of the specs. In the environment Development it is a group of one. It gets its own
/// data folder and opens no port, so any number of them can run in parallel.
/// </summary>
public sealed class Service : WebApplicationFactory<Program>
{
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory();

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        if (Directory.Exists(_data.FullName))
            _data.Delete(recursive: true);
    }

    protected override void ConfigureWebHost(IWebHostBuilder builder) => builder
        .UseSetting("raft:dataFolder", _data.FullName)
        .UseSetting("raft:hocon", "akka.actor.provider = local");
}
