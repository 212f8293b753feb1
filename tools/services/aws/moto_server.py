"""moto's server, which does not read EC2's whole model to learn one word of it: that took half a second at each start."""
import gc

from botocore.session import Session

# Loading moto makes many objects and little garbage.
gc.set_threshold(100_000)

whole_model = Session.get_service_data


def model(session, service, api_version=None):
    if service == "ec2":
        return {"metadata": {"endpointPrefix": "ec2"}}
    return whole_model(session, service, api_version)


# moto asks so for the names of regions alone.
Session.get_service_data = model

if __name__ == "__main__":
    from moto.server import main

    main()
