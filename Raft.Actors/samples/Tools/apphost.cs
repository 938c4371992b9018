// Three nodes of the Warehouse sample under Aspire: dotnet apphost.cs
#:sdk Aspire.AppHost.Sdk@13.6.5

var builder = DistributedApplication.CreateBuilder(args);
foreach (var node in (string[])["node-1", "node-2", "node-3"])
{
    builder.AddProject(node, "../Warehouse/Warehouse.csproj", launchProfileName: node)
        .WithHttpHealthCheck("/health/ready");
}

builder.Build().Run();
