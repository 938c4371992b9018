namespace Warehouse;

/// <summary>A service outside the cluster. It can get a booking twice, and recognizes it by its id.</summary>
public interface ICarrier
{
    Task Book(string id, string order, CancellationToken cancel);
}

/// <summary>Prints each booking. Replace it by the client of your carrier.</summary>
public sealed class PrintingCarrier : ICarrier
{
    public Task Book(string id, string order, CancellationToken cancel) =>
        Console.Out.WriteLineAsync($"Booking {id}: pick up {order}", cancel);
}
