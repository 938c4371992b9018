using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;

namespace Accounts.Specs;

/// <summary>
/// The whole service in the process of the specs, as an Akka.Cluster of one. Each has its own port and data folder, so
/// any number of them can run in parallel.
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

    protected override void ConfigureWebHost(IWebHostBuilder builder)
    {
        using var free = new TcpListener(IPAddress.Loopback, 0);
        free.Start();
        var port = ((IPEndPoint)free.LocalEndpoint).Port;
        builder.UseSetting("port", $"{port}").UseSetting("seeds", $"127.0.0.1:{port}")
            .UseSetting("raft:dataFolder", _data.FullName);
    }
}
